import { findStall } from '../../platform/causes/stalled-partition.ts'
import type { RequestFailure } from '../../platform/history/messages/request-failure.ts'
import type { CutState } from '../../platform/history/traffic.ts'
import type { Frame, PartitionState } from '../model/frame.ts'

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
  const blocking = failures.filter((failure) => isBlocking(failure, frame))
  if (blocking.length === 0) return frame

  const byPartition = new Map(blocking.map((failure) => [failure.partition, failure]))
  const partitions = frame.partitions.map((partition) => {
    const failure = byPartition.get(partition.id)
    if (failure === undefined || partition.stall !== undefined) return partition
    return { ...partition, stall: explainFailure(failure, partition) }
  })
  return { ...frame, partitions }
}

function isBlocking({ client, unaffectedClient, record }: RequestFailure, frame: Frame): boolean {
  const running = frame.clients.filter(({ process }) => process === 'running')
  const sender = running.find(({ id }) => id === client)
  if (sender === undefined || running.some(({ id }) => id === unaffectedClient)) return false
  if (record === undefined) return true

  const waiting = sender.waiting?.records ?? []
  return waiting.some(({ key, value }) => key === record.key && value === record.value)
}

function explainFailure(
  { client, broker, api, error }: RequestFailure,
  { leader }: PartitionState,
): string {
  const requests = `${api} requests from ${client || 'a client without an ID'}`
  const start = `${requests} get ${error ?? 'no response'} from broker ${broker}`

  const isMisdirected = api !== 'Metadata' && leader >= 0 && broker !== leader
  return isMisdirected ? `${start}, and the leader is now broker ${leader}.` : `${start}.`
}
