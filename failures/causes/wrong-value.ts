// Why an output, or the final value of an aggregate, differs from the expected one.
import type { FetchEntry, ProduceEntry, ResetEntry } from '../history/entries.ts'
import { ABORTED_RECORD } from './extra-record.ts'
import { hadOutage, type Loss } from './lost-record.ts'
import { isFatal, type Cause, type RecordRule } from './record-rule.ts'
import type { RuleCondition, Rule } from './rule.ts'

/** One event in a step of the schedule. */
export interface Incident {
  readonly abortedFetches: readonly FetchEntry[]
  /** Whether it fetched the second copy of an input, or an offset for the second time. */
  readonly isCopy?: boolean
  readonly isRefetch?: boolean
  readonly reset?: ResetEntry
  readonly send?: ProduceEntry
  /** For a truncation, an earlier write to that partition. */
  readonly truncatedSend?: ProduceEntry
  readonly isExit?: boolean
  /** Whether its step had a refetch, and what the application does in transactions. */
  readonly hadRefetch?: boolean
  readonly hadTxnSend?: boolean
  readonly hadTxnCommit?: boolean
}

export interface AggregateRule extends Rule<Incident, Cause> {
  /** Whether the cause puts an aggregate ahead of its input, or leaves it behind. */
  readonly effect: 'ahead' | 'behind'
}

const skippedInput: RuleCondition<Incident> = ({ reset }) => (reset?.offset ?? 0) > 0
const hadWeakAcks: RuleCondition<Incident> = ({ truncatedSend }) => (truncatedSend?.acks ?? -1) >= 0
const hadFatalError: RuleCondition<Incident> = ({ send }) => isFatal(send?.error)

export const WRONG_OUTPUT: readonly RecordRule<Pick<Loss, 'faults'>>[] = [
  { cause: 'ignored-dependency-error', needs: [hadOutage] },
]

export const WRONG_AGGREGATE: readonly AggregateRule[] = [
  ...ABORTED_RECORD.map((row): AggregateRule => ({ ...row, effect: 'ahead' })),
  { cause: 'duplicate-input', effect: 'ahead', needs: ['isCopy'] },
  { cause: 'offset-reset', effect: 'behind', needs: [skippedInput] },
  {
    cause: 'offsets-outside-transaction',
    effect: 'ahead',
    needs: ['isRefetch', 'hadTxnSend'],
    refutedBy: ['hadTxnCommit'],
  },
  { cause: 'redelivery', effect: 'ahead', needs: ['isRefetch'] },
  { cause: 'weak-acks', effect: 'behind', needs: [hadWeakAcks] },
  {
    cause: 'ignored-send-error',
    effect: 'behind',
    needs: [hadFatalError],
    refutedBy: ['hadRefetch'],
  },
  { cause: 'state-not-restored', effect: 'behind', needs: ['isExit'] },
]
