// When kafkajs retries a `send`, it skips the brokers that have already responded to that call. If the
// failed partition has moved to one of them, its records are dropped, and the call still resolves.
import { isFromKafkajs } from '../history/clients.ts'
import { isSamePartition, type Evidence } from '../history/evidence.ts'
import { eventsOf } from '../history/history.ts'
import { isAcknowledged, isFatal, type RecordHistory } from './diagnose.ts'

/** `siblings` are the delivered records that have the same first commit as the lost one. */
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
