import type { Offset } from '../../src/base/ids.ts'
import { idlePorts, replayLog, type ReadBatches } from '../coordinator/log-replay.ts'
import { DEFAULT_SHARE_COORDINATOR_CONFIG } from './share-coordinator-config.ts'
import { ShareShard, type ShareEntry } from './share-shard.ts'

/**
 * Canonical text of a shard's persistent state, one sorted line per share partition. Fencing epochs
 * are omitted, because pruning removes the records from before the last snapshot.
 */
export function dumpOfShares(shard: ShareShard): string {
  return [...shard.entries]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, entry]) => `share ${JSON.stringify(name)} ${lineOf(entry)}\n`)
    .join('')
}

/** The dump of a fresh shard into which the records of [from, upTo) were replayed. */
export function dumpOfShareReplay(read: ReadBatches, from: Offset, upTo: Offset): string {
  const shard = new ShareShard({
    ports: idlePorts(),
    config: DEFAULT_SHARE_COORDINATOR_CONFIG,
    hasPartition: () => true,
    prune: () => undefined,
  })
  replayLog(shard, read, from, upTo)
  return dumpOfShares(shard)
}

function lineOf({ state }: ShareEntry): string {
  const { snapshotEpoch, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = state
  const { createTimestampMs, writeTimestampMs, snapshotOffset, updateCount } = state
  const batches = state.batches.map(
    (batch) =>
      `${batch.firstOffset}-${batch.lastOffset}:${batch.deliveryState}x${batch.deliveryCount}`,
  )
  return [
    `epochs ${snapshotEpoch}/${stateEpoch}/${leaderEpoch}`,
    `from ${startOffset} complete ${deliveryCompleteCount} [${batches.join(' ')}]`,
    `at ${createTimestampMs}/${writeTimestampMs} record ${snapshotOffset}+${updateCount}`,
  ].join(' ')
}
