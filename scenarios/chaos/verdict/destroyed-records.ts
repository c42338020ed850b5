// Separates the records that a maintenance operation has destroyed from those that the application lost.
import { isAcknowledged } from '../../../failures/causes/index.ts'
import { Generations, type ProduceEntry } from '../../../failures/history/journal/index.ts'
import { eventsOf, type History } from '../history/history.ts'
import type { Delivery, Missing } from './delivery.ts'
import { EvidenceIndex } from './record-history.ts'

/**
 * An input needs no output if it left the log before it was committed. An output need not be in its
 * topic if a broker had acknowledged it before the destruction.
 */
export function excuseDestroyed(delivery: Delivery, history: History): Delivery {
  const deleted = new Set(history.contents.deleted)
  const due = delivery.lost.filter(({ input }) => !deleted.has(input))
  if (eventsOf(history, 'destruction').length === 0) return { ...delivery, lost: due }

  const generations = new Generations(history.events)
  const wasStored = findStoredEarlier(delivery, history)
  const lost = due.flatMap((record) => {
    const missing = record.missing.filter((place) => !wasStored(record, place))
    return missing.length === 0 ? [] : { ...record, missing }
  })

  const lostIds = new Set(lost.map(({ id }) => id))
  const destroyed = delivery.lost
    .filter(({ id }) => !lostIds.has(id))
    .filter(({ input }) => !deleted.has(input) || generations.isDestroyed(input))
  return { ...delivery, lost, destroyed }
}

function findStoredEarlier(
  { target }: Delivery,
  history: History,
): (record: Missing, place: string) => boolean {
  const { events } = history
  const sends = new Set<ProduceEntry>()

  for (const destruction of eventsOf(history, 'destruction')) {
    const before = events.slice(0, events.indexOf(destruction))
    for (const send of eventsOf({ events: before }, 'produce')) {
      if (send.topic === destruction.topic && hasSucceeded(send, history)) sends.add(send)
    }
  }

  const index = new EvidenceIndex({ ...history, events: [...sends] }, target)
  return ({ id, missing, outputs }, place) => {
    const needed = [...missing, ...outputs.map(({ topic }) => topic)].filter((it) => it === place)
    return index.copiesOf(id).filter(({ topic }) => topic === place).length >= needed.length
  }
}

/** Whether the application was entitled to forget the records. */
function hasSucceeded(send: ProduceEntry, { events }: History): boolean {
  if (!send.isTransactional) return isAcknowledged(send) || send.acks === 0

  const end = events
    .slice(events.indexOf(send))
    .find((entry) => entry.kind === 'end-txn' && entry.producerId === send.producerId)
  return isAcknowledged(send) && end?.kind === 'end-txn' && end.isCommit
}
