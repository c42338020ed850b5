// The control records of the metadata log (KIP-595, KIP-853).
import { WireError } from '../../../src/base/errors.ts'
import type { BrokerId } from '../../../src/base/ids.ts'
import type { DecodedRecord, RecordInput } from '../../../src/wire/batch-records.ts'
import { controlRecord, ControlType, controlTypeOf } from '../../../src/wire/control-record.ts'
import {
  kRaftVersionRecord,
  leaderChangeMessage,
  votersRecord,
} from '../../../src/wire/messages/data.ts'
import { decodeFromBuffer, encodeToBuffer } from '../../../src/wire/schema.ts'
import { DYNAMIC_KRAFT_VERSION, VoterSet } from './voter-set.ts'

/** Kafka writes version 0 of each record, also at kraft.version 1. */
const VERSION = 0

/** Starts a leader's epoch. Committing it also commits all records from earlier epochs. */
export function leaderChangeRecord(
  leaderId: BrokerId,
  voters: readonly BrokerId[],
  granting: readonly BrokerId[],
): RecordInput {
  const value = encodeToBuffer(leaderChangeMessage, VERSION, {
    version: VERSION,
    leaderId,
    voters: voters.map((voterId) => ({ voterId })),
    grantingVoters: granting.map((voterId) => ({ voterId })),
  })
  return controlRecord(ControlType.LEADER_CHANGE, value)
}

export function voterSetRecord(voters: VoterSet): RecordInput {
  const value = encodeToBuffer(votersRecord, VERSION, {
    version: VERSION,
    voters: voters.all.map(({ id, directoryId, endpoints, kraftVersions }) => ({
      voterId: id,
      voterDirectoryId: directoryId,
      endpoints: [...endpoints],
      kRaftVersionFeature: kraftVersions,
    })),
  })
  return controlRecord(ControlType.KRAFT_VOTERS, value)
}

/** The records that make a quorum dynamic: kraft.version 1, and then the voters. */
export function dynamicQuorumRecords(voters: VoterSet): readonly RecordInput[] {
  const level = { version: VERSION, kRaftVersion: DYNAMIC_KRAFT_VERSION }
  const value = encodeToBuffer(kRaftVersionRecord, VERSION, level)
  return [controlRecord(ControlType.KRAFT_VERSION, value), voterSetRecord(voters)]
}

/** Returns the voters of a VotersRecord, or null for another control record. Throws `WireError`. */
export function readVoterSet(record: DecodedRecord): VoterSet | null {
  if (controlTypeOf(record) !== ControlType.KRAFT_VOTERS) return null

  const { voters } = decodeFromBuffer(votersRecord, VERSION, record.value ?? Buffer.alloc(0))
  const ids = new Set(voters.map(({ voterId }) => voterId))
  if (ids.size === 0 || ids.size < voters.length) {
    throw new WireError('A VotersRecord must have at least one voter, and no repeated id')
  }

  return new VoterSet(
    voters.map((voter) => ({
      id: voter.voterId,
      directoryId: voter.voterDirectoryId,
      endpoints: voter.endpoints,
      kraftVersions: voter.kRaftVersionFeature,
    })),
  )
}
