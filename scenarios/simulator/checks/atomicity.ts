import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import { NEVER, type Send } from './indexed-operations.ts'
import type { ProducerSession, ClientTransaction } from './transaction-index.ts'

/**
 * The final read_committed log has every record of a committed transaction, none of an aborted one,
 * and all or none of a transaction with an unknown outcome.
 */
export const allOrNothing: HistoryRule = {
  invariant: 'atomic-transactions',
  check(history, recorder) {
    if (!history.isDurable) return
    for (const transaction of history.transactions.byName.values()) {
      const sends = transaction.sends.filter(
        ({ kind, operation }) => kind !== 'fail' && history.keepsAllRecords(operation.topic),
      )
      if (sends.length === 0) continue
      if (sends.every((send) => hasCommittedRead(history, send))) {
        checkAtomic(history, transaction, sends, recorder)
      } else recorder.unknown()
    }
  },
}

/** A read_committed consumer never receives a record of a transaction that was not committed. */
export const noAbortedReads: HistoryRule = {
  invariant: 'no-aborted-reads',
  check(history, recorder) {
    eachCommittedRead(history, recorder, ({ transaction, value, where, atMs }) => {
      if (transaction.outcome !== 'aborted') return
      recorder.violated(
        atMs,
        `${value} of the aborted transaction ${transaction.name} was ${where}`,
      )
    })
  },
}

/** A read_committed consumer never receives a record before its commit was requested. */
export const noEarlyReads: HistoryRule = {
  invariant: 'no-dirty-reads',
  check(history, recorder) {
    eachCommittedRead(history, recorder, ({ transaction, value, where, index, atMs }) => {
      const isEarly = transaction.outcome !== 'aborted' && transaction.commitRequestedIndex > index
      if (!isEarly) return
      const { name } = transaction
      recorder.violated(atMs, `${value} was ${where} before the commit of ${name} was requested`)
    })
  },
}

/** Once a newer session of its transactional ID has begun, a producer cannot write or commit. */
export const zombiesFenced: HistoryRule = {
  invariant: 'zombie-producers-fenced',
  check(history, recorder) {
    if (!history.isDurable) return
    const { sessions, byName } = history.transactions
    const fencedAt = fencesOf([...sessions.values()])
    for (const transaction of byName.values()) {
      const session = transaction.session ?? sessionOf(transaction.name)
      const fenced = fencedAt.get(session)
      if (fenced === undefined) continue
      const { name, commitRequestedIndex, outcome, endedMs, sends } = transaction
      if (commitRequestedIndex > fenced) {
        recorder.evaluated()
        const what = `${session} committed ${name} after a newer session had begun`
        if (outcome === 'committed') recorder.violated(endedMs, what)
      }
      for (const { kind, invokedIndex, operation, endedMs: atMs } of sends) {
        if (invokedIndex < fenced) continue
        recorder.evaluated()
        const { value, topic, partition } = operation
        if (kind !== 'ok') continue
        recorder.violated(
          atMs,
          `${value} of ${session} was accepted by ${topic}-${partition} after a newer session had begun`,
        )
      }
    }
  },
}

/** Returns, for each session, the history index from which it is fenced. */
function fencesOf(sessions: readonly ProducerSession[]): ReadonlyMap<string, number> {
  const fences = new Map<string, number>()
  for (const session of sessions) {
    const later = sessions.filter(
      ({ transactionalId, invokedIndex }) =>
        transactionalId === session.transactionalId && invokedIndex > session.readyIndex,
    )
    const fenced = Math.min(...later.map(({ readyIndex }) => readyIndex))
    if (fenced < NEVER) fences.set(session.name, fenced)
  }
  return fences
}

/** Transactions are named `session.number`, the only link for one that never ended. */
function sessionOf(transaction: string): string {
  return transaction.slice(0, transaction.lastIndexOf('.'))
}

function hasCommittedRead(history: HistoryIndex, { operation }: Send): boolean {
  const partition = history.partitions.get(`${operation.topic}-${operation.partition}`)
  return history.evidence.isFinalReadComplete && partition?.hasCommittedRead === true
}

function checkAtomic(
  history: HistoryIndex,
  { name, outcome, endedMs }: ClientTransaction,
  sends: readonly Send[],
  recorder: CheckRecorder,
): void {
  recorder.evaluated()
  const isVisible = ({ operation }: Send): boolean => {
    const { topic, partition, value } = operation
    return history.partitions.get(`${topic}-${partition}`)?.committedValues.has(value) ?? false
  }
  const missing = sends.find((send) => !isVisible(send))
  const present = sends.find(isVisible)
  const value = (send: Send | undefined): string => send?.operation.value ?? ''
  if (outcome === 'committed' && missing !== undefined) {
    recorder.violated(endedMs, `${name} was committed, but its record ${value(missing)} is missing`)
  } else if (outcome === 'aborted' && present !== undefined) {
    recorder.violated(endedMs, `${name} was aborted, but its record ${value(present)} is visible`)
  } else if (missing !== undefined && present !== undefined) {
    const halves = `${value(present)} is visible but ${value(missing)} is not`
    recorder.violated(endedMs, `${name} is not atomic: ${halves}`)
  }
}

interface CommittedRead {
  readonly transaction: ClientTransaction
  readonly value: string
  readonly where: string
  readonly index: number
  readonly atMs: number
}

/** Visits every transactional record that a read_committed consumer received. */
function eachCommittedRead(
  history: HistoryIndex,
  recorder: CheckRecorder,
  visit: (read: CommittedRead) => void,
): void {
  if (!history.isDurable || history.transactions.byName.size === 0) return
  for (const { operation, index, atMs, process } of history.polls) {
    const { isolation, topic, partition, records = [] } = operation
    if (isolation !== 'read_committed' || !history.isLasting(topic)) continue
    for (const { offset, value } of records) {
      const send = history.sendOf.get(value)
      const transaction = send === undefined ? null : history.transactions.of(send)
      if (transaction === null) continue
      recorder.evaluated()
      const where = `read by ${process} at offset ${offset} of ${topic}-${partition}`
      visit({ transaction, value, where, index, atMs })
    }
  }
}
