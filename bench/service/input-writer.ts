import { inPartition, type DrivenRun, type WorkloadFeed } from '../../scenarios/chaos/internal.ts'
import type { Item } from '../../scenarios/chaos/record-id.ts'

/**
 * A backlog that has built up over time consists of small batches. A broker returns at least one whole
 * batch, so large ones would hide a consumer's small fetches.
 */
const PRODUCER = { 'batch.size': '1024', 'linger.ms': '0' }
const CHUNK = 2000

/** Resolves with the inputs once they have been accepted. `isSpread` ignores their keys. */
export type WriteInputs = (count: number, isSpread?: boolean) => Promise<readonly Item[]>

/** Lets `use` write to the input topic, or through the workload. */
export function withWriter<T>(
  { session: { feed, workload } }: DrivenRun,
  use: (write: WriteInputs) => Promise<T>,
): Promise<T> {
  if (feed === null) return use((count) => offer(workload!, count))

  return feed.withLog((log) => {
    const producer = log.openProducer(PRODUCER)

    return use(async (count, isSpread = false) => {
      const start = log.items.length
      while (log.items.length < start + count) {
        const records = log.peek(Math.min(CHUNK, start + count - log.items.length))
        const placed = isSpread
          ? records.map((record, index) => inPartition(record, index % feed.partitions))
          : records
        log.items.push(...(await log.send(placed, producer)))
      }
      return log.items.slice(start)
    })
  })
}

/** A workload limits its concurrent calls, and the service may reject some. */
async function offer(workload: WorkloadFeed, count: number): Promise<readonly Item[]> {
  const { items } = workload
  const start = items.length

  while (items.length < start + count) {
    await workload.burst(start + count - items.length - workload.pendingCalls)
    await workload.awaitAccepted(items.length + 1, 1)
  }
  return items.slice(start)
}
