// Recognizes defects of kafkajs by their requests.
import { isFromKafkajs, libraryOf } from '../history/clients.ts'
import type { Evidence } from '../history/evidence.ts'
import { isSamePartition } from '../../../platform/history/entries.ts'
import { eventsOf } from '../history/history.ts'
import { isAcknowledged, isFatal, type RecordHistory } from './diagnose.ts'

export const KAFKAJS_HANG =
  'The requests match a defect of kafkajs 2.2.4: if a connection closes during a Heartbeat request, the consumer can hang without a CRASH event. ' +
  'Exit the process when its HEARTBEAT events stop.'

/** For a consumer that has stopped: whether it never repeated a Heartbeat request that had no response. */
export function showsKafkajsHang(events: readonly Evidence[]): boolean {
  const requests = eventsOf({ events }, 'last-request')
  if (requests.some(({ result }) => isFatal(result ?? 'NONE'))) return false

  return requests.some(
    ({ api, isPending, clientId }) =>
      api === 'Heartbeat' && isPending && libraryOf(events, clientId) === 'kafkajs',
  )
}

/**
 * When kafkajs retries a `send`, it skips the brokers that have already responded to that call. If the
 * failed partition has moved to one of them, its records are dropped, and the call still resolves.
 * `siblings` are the delivered records that have the same first commit as the lost one.
 */
export function showsKafkajsDefect(
  all: readonly Evidence[],
  { produces, commits: [commit] }: RecordHistory,
  siblings: readonly RecordHistory[],
): boolean {
  const failed = produces.at(-1)
  if (commit === undefined || isFatal(failed?.error ?? 'NONE') || (failed?.atMs ?? 0) > commit.atMs)
    return false

  const events = all.slice(0, all.indexOf(commit))
  const elections = eventsOf({ events }, 'log').filter(({ leader }) => leader !== undefined)
  const moves = elections
    .filter((move) => move === elections.findLast((each) => isSamePartition(each, move)))
    .filter(
      (move) =>
        failed === undefined || (isSamePartition(move, failed) && move.leader !== failed.broker),
    )
  const sends = [...new Set(siblings.flatMap((each) => each.produces))].filter(
    (send) => isAcknowledged(send) && send.atMs <= commit.atMs && isFromKafkajs(events, send),
  )

  return moves.some((move) => {
    // Until its first write to the new leader, the client may not have known of the move.
    const known = eventsOf({ events: events.slice(events.indexOf(move)) }, 'produce').find(
      (each) => isSamePartition(each, move) && each.broker === move.leader,
    )
    return sends.some(
      (send) =>
        send.broker === move.leader &&
        send.topic === move.topic &&
        send.partition !== move.partition &&
        send.atMs < (known?.atMs ?? Infinity),
    )
  })
}
