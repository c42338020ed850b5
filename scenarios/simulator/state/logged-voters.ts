// The voter sets of a metadata log or snapshot, decoded without the broker's own code for them.
import type { DecodedRecord } from '../../../src/wire/batch-records.ts'
import { ControlType, controlTypeOf } from '../../../src/wire/control-record.ts'
import { votersRecord } from '../../../src/wire/messages/data.ts'
import { decodeFromBuffer } from '../../../src/wire/schema.ts'

/** Directory IDs by node ID. A static voter has null, which matches any disk. */
export type Voters = ReadonlyMap<number, string | null>

export interface LoggedVoters {
  /** The offset of the VotersRecord; -1 for the initial voters. */
  readonly offset: number
  readonly voters: Voters
}

/** Returns null for another control record. */
export function readVoters(record: DecodedRecord): LoggedVoters | null {
  if (controlTypeOf(record) !== ControlType.KRAFT_VOTERS || record.value === null) return null

  const { voters } = decodeFromBuffer(votersRecord, 0, record.value)
  return {
    offset: record.offset,
    voters: new Map(voters.map((voter) => [voter.voterId, voter.voterDirectoryId])),
  }
}

export function hasVoter(voters: Voters, nodeId: number, directoryId: string | null): boolean {
  const known = voters.get(nodeId)
  return known !== undefined && (known === null || directoryId === null || known === directoryId)
}

/** The number of voters that are in only one of the sets. A replaced disk counts twice. */
export function countChanges(before: Voters, after: Voters): number {
  const removed = [...before].filter(([id, directoryId]) => !hasVoter(after, id, directoryId))
  const added = [...after].filter(([id, directoryId]) => !hasVoter(before, id, directoryId))
  return removed.length + added.length
}

export function votersText(voters: Voters): string {
  const keys = [...voters].map(([id, directoryId]) =>
    directoryId === null ? id : `${id}:${directoryId.slice(0, 4)}`,
  )
  return `[${keys.join(', ')}]`
}
