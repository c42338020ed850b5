import { FAILING_REQUESTS } from '../../failures/causes/failing-requests.ts'
import { fits } from '../../failures/causes/rule.ts'
import { findStall } from '../../failures/causes/stalled-partition.ts'
import type { RequestFailure } from '../../failures/history/messages/index.ts'
import type { CutState } from '../../failures/history/traffic.ts'
import type { Frame } from '../model/frame.ts'

/** Sets `stall` on each partition that cannot make progress. It uses no earlier frame. */
export function withStalls(frame: Frame, stalledFetches?: readonly CutState[]): Frame {
  const cluster = { ...frame, stalledFetches }
  const partitions = frame.partitions.map((partition) => {
    const stall = findStall(partition, cluster)?.text
    return stall === undefined ? partition : { ...partition, stall }
  })
  return { ...frame, partitions }
}

/** Explains the stalls that only the clients' requests reveal. A cause from `withStalls` stays. */
export function withRequestStalls(frame: Frame, failures: readonly RequestFailure[]): Frame {
  if (failures.length === 0) return frame

  const running = frame.clients.filter(({ process }) => process === 'running')
  const byPartition = Map.groupBy(failures.toReversed(), ({ partition }) => partition)

  const partitions = frame.partitions.map((partition) => {
    if (partition.stall !== undefined) return partition

    for (const failure of byPartition.get(partition.id) ?? []) {
      const subject = { ...failure, running, leader: partition.leader }
      const row = FAILING_REQUESTS.find((each) => fits(each, subject))
      if (row !== undefined) return { ...partition, stall: row.text(subject) }
    }
    return partition
  })
  return { ...frame, partitions }
}
