import type {
  EndTransactionOperation,
  OffsetInTransactionOperation,
  SessionOperation,
} from '../history/operation.ts'
import { NEVER, type EntryOf, type Send } from './indexed-operations.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

/** The period during which a producer owns its transactional ID. */
export interface ProducerSession {
  readonly name: string
  readonly transactionalId: string
  readonly invokedIndex: number
  /** History index at which InitProducerId succeeded, or `NEVER`. */
  readyIndex: number
}

export interface OffsetInTransaction {
  readonly operation: OffsetInTransactionOperation
  readonly transaction: ClientTransaction
}

/** One transaction as its client saw it. */
export interface ClientTransaction {
  readonly name: string
  readonly sends: Send[]
  readonly offsets: OffsetInTransaction[]
  /** Null if the client never tried to end the transaction. */
  session: string | null
  /** History index of the commit request, or `NEVER`, in which case it cannot be committed. */
  commitRequestedIndex: number
  /** History index at which the commit or abort was acknowledged. */
  endedIndex: number
  outcome: 'committed' | 'aborted' | 'unknown'
  endedMs: number
}

type TransactionEntry = EntryOf<
  SessionOperation | EndTransactionOperation | OffsetInTransactionOperation
>

/** The transactions and sessions of a history, by name. */
export class TransactionIndex {
  readonly byName = new Map<string, ClientTransaction>()
  readonly sessions = new Map<string, ProducerSession>()

  constructor(sends: readonly Send[], entries: readonly TransactionEntry[]) {
    for (const send of sends) {
      const { transaction } = send.operation
      if (transaction !== undefined) this.#transaction(transaction).sends.push(send)
    }
    for (const entry of entries) this.#add(entry)
    for (const transaction of this.byName.values()) {
      if (transaction.commitRequestedIndex === NEVER) transaction.outcome = 'aborted'
    }
  }

  /** Returns null for a non-transactional send. */
  of({ operation }: Send): ClientTransaction | null {
    return operation.transaction === undefined
      ? null
      : (this.byName.get(operation.transaction) ?? null)
  }

  /** Whether read_committed consumers must receive the record. */
  isCommitted(send: Send): boolean {
    const transaction = this.of(send)
    return transaction === null || transaction.outcome === 'committed'
  }

  #transaction(name: string): ClientTransaction {
    return getOrInsert(this.byName, name, () => ({
      name,
      sends: [],
      offsets: [],
      session: null,
      commitRequestedIndex: NEVER,
      endedIndex: NEVER,
      outcome: 'unknown',
      endedMs: 0,
    }))
  }

  #add({ operation, kind, index, of, atMs }: TransactionEntry): void {
    switch (operation.op) {
      case 'begin-session': {
        const { session: name, transactionalId } = operation
        if (kind === 'invoke') {
          this.sessions.set(name, { name, transactionalId, invokedIndex: index, readyIndex: NEVER })
        }
        const session = this.sessions.get(name)
        if (kind === 'ok' && session !== undefined) session.readyIndex = index
        return
      }
      case 'offset-in-transaction': {
        const transaction = this.#transaction(operation.transaction)
        if (kind === 'invoke') transaction.offsets.push({ operation, transaction })
        return
      }
      case 'end-transaction': {
        if (kind === 'invoke') return
        const transaction = this.#transaction(operation.transaction)
        transaction.session = operation.session
        transaction.endedMs = atMs
        if (operation.isCommit && kind !== 'fail') {
          transaction.commitRequestedIndex = Math.min(transaction.commitRequestedIndex, of)
        }
        if (kind !== 'ok') return
        transaction.endedIndex = index
        transaction.outcome = operation.isCommit ? 'committed' : 'aborted'
      }
    }
  }
}
