import { TRANSACTION_STATES } from '../../src/base/transaction-states.ts'

export type TransactionState = (typeof TRANSACTION_STATES)[number]

/** The valid previous states of each state. */
const PREVIOUS: Readonly<Record<TransactionState, readonly TransactionState[]>> = {
  Empty: ['Empty', 'CompleteCommit', 'CompleteAbort'],
  Ongoing: ['Ongoing', 'Empty', 'CompleteCommit', 'CompleteAbort'],
  PrepareCommit: ['Ongoing'],
  // A version 2 producer may abort without knowing whether a transaction started (KIP-890).
  PrepareAbort: ['Ongoing', 'PrepareEpochFence', 'Empty', 'CompleteCommit', 'CompleteAbort'],
  CompleteCommit: ['PrepareCommit'],
  CompleteAbort: ['PrepareAbort'],
  Dead: ['Empty', 'CompleteCommit', 'CompleteAbort'],
  PrepareEpochFence: ['Ongoing'],
}

export function stateId(state: TransactionState): number {
  return TRANSACTION_STATES.indexOf(state)
}

export function stateOfId(id: number): TransactionState | null {
  return TRANSACTION_STATES[id] ?? null
}

/** Case-sensitive. Returns null for an unknown name. */
export function stateNamed(name: string): TransactionState | null {
  return TRANSACTION_STATES.find((state) => state === name) ?? null
}

export function isValidTransition(before: TransactionState, after: TransactionState): boolean {
  return PREVIOUS[after].includes(before)
}

export function isPrepared(state: TransactionState): state is 'PrepareCommit' | 'PrepareAbort' {
  return state === 'PrepareCommit' || state === 'PrepareAbort'
}

/** True if no transaction is in progress. Only IDs in these states can expire. */
export function isIdle(state: TransactionState): boolean {
  return state === 'Empty' || state === 'CompleteCommit' || state === 'CompleteAbort'
}
