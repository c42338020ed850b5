import { ConfigError } from '../../src/base/errors.ts'
import type { TimestampMs } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { Address } from '../../src/ports/network.ts'
import type { Disk } from '../../src/ports/disk.ts'
import { controlRecord, ControlType, controlTypeOf } from '../../src/wire/control-record.ts'
import { kRaftVersionRecord, votersRecord } from '../../src/wire/messages/data.ts'
import { decodeFromBuffer, encodeToBuffer } from '../../src/wire/schema.ts'
import { snapshotBatches, visitSnapshot } from '../metadata/snapshot-batches.ts'
import { METADATA_TOPIC } from '../metadata/topic-name.ts'

/** A voter of the initial voter set, written when the directory was formatted (KIP-853). */
export interface DynamicVoter extends Address {
  readonly nodeId: number
  readonly directoryId: Uuid
}

/** The bootstrap snapshot, in which Kafka's storage tool writes the initial voter set. */
const CHECKPOINT_FILE = `${METADATA_TOPIC}-0/00000000000000000000-0000000000.checkpoint`
const VERSION = 0
const KRAFT_VERSION = 1
const MAX_CHECKPOINT_BYTES = 1024 * 1024

/** Writes the voter set, like `storage format --standalone` or `--initial-controllers`. */
export function writeVotersCheckpoint(
  disk: Disk,
  options: {
    readonly voters: readonly DynamicVoter[]
    readonly listenerName: string
    readonly nowMs: TimestampMs
  },
): void {
  const { voters, listenerName, nowMs } = options
  const version = { version: VERSION, kRaftVersion: KRAFT_VERSION }
  const set = {
    version: VERSION,
    voters: voters.map(({ nodeId, directoryId, host, port }) => ({
      voterId: nodeId,
      voterDirectoryId: directoryId,
      endpoints: [{ name: listenerName, host, port }],
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: KRAFT_VERSION },
    })),
  }
  const controls = [
    controlRecord(ControlType.KRAFT_VERSION, encodeToBuffer(kRaftVersionRecord, VERSION, version)),
    controlRecord(ControlType.KRAFT_VOTERS, encodeToBuffer(votersRecord, VERSION, set)),
  ]
  disk.remove(CHECKPOINT_FILE)
  const file = disk.open(CHECKPOINT_FILE)
  file.append(
    snapshotBatches({ epoch: 0, lastContainedTimestampMs: 0, nowMs, controls, records: [] }),
  )
  file.close()
}

/** The initial voter set, or null if there is none. Throws if the file is corrupt. */
export function readVotersCheckpoint(disk: Disk): readonly DynamicVoter[] | null {
  if (!disk.exists(CHECKPOINT_FILE)) return null
  const file = disk.open(CHECKPOINT_FILE)
  const bytes = file.read(0, Math.min(file.size(), MAX_CHECKPOINT_BYTES))
  file.close()
  let voters: readonly DynamicVoter[] | null = null
  visitSnapshot(bytes, {
    onControl: (record) => {
      if (controlTypeOf(record) === ControlType.KRAFT_VOTERS) voters = votersOf(record.value)
    },
  })
  if (voters === null) throw new ConfigError(`${CHECKPOINT_FILE} contains no voters`)
  return voters
}

function votersOf(value: Buffer | null): readonly DynamicVoter[] {
  const { voters } = decodeFromBuffer(votersRecord, VERSION, value ?? Buffer.alloc(0))
  return voters.map(({ voterId, voterDirectoryId, endpoints }) => {
    const [endpoint] = endpoints
    if (endpoint === undefined) {
      throw new ConfigError(`${CHECKPOINT_FILE}: voter ${voterId} has no address`)
    }
    const { host, port } = endpoint
    return { nodeId: voterId, directoryId: voterDirectoryId, host, port }
  })
}
