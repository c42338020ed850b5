// Why a record was written after one that follows it in the input.
import { isSamePartition, type ProduceEntry } from '../history/entries.ts'
import { isAcknowledged, isFatal, type RecordRequests, type RecordRule } from './record-rule.ts'
import type { RuleCondition } from './rule.ts'

/** `early` has overtaken `late`. `sends` are all Produce requests of the run. */
export interface Reordering {
  readonly late: RecordRequests
  readonly early: RecordRequests
  readonly sends: readonly ProduceEntry[]
  /** Whether the two have the same key, and went to different partitions instead. */
  readonly isSplit?: boolean
}

type When = RuleCondition<Reordering>

const appendOf = ({ produces }: RecordRequests): ProduceEntry | undefined =>
  produces.find(({ error }) => error === 'NONE')

/** The failed request that may have delayed the late record, preferably its own. */
function failureOf({ late, early, sends }: Reordering): ProduceEntry | undefined {
  const overtaking = appendOf(early)
  const retry = appendOf(late)
  if (overtaking === undefined || retry === undefined) return undefined

  const fetchedMs = late.fetches.findLast(({ atMs }) => atMs <= retry.atMs)?.atMs ?? 0
  const failures = sends
    .slice(0, sends.indexOf(overtaking))
    .filter((send) => isSamePartition(send, retry) && send.atMs >= fetchedMs)
    .filter((send) => send.acks !== 0 && !isAcknowledged(send))
  return failures.findLast((send) => late.produces.includes(send)) ?? failures.at(-1)
}

const isIdempotent: When = ({ late }) => (appendOf(late)?.producerId ?? -1) >= 0
const hadRetry: When = (pair) => failureOf(pair) !== undefined && !isFatal(failureOf(pair)?.error)
const failedItself: When = (pair) => pair.late.produces.some((send) => send === failureOf(pair))

/** A client that never has two records at once cannot reorder them. */
const holdsSeveral: When = (pair) =>
  (failureOf(pair)?.respondedMs ?? 0) > (appendOf(pair.early)?.atMs ?? 0) ||
  pair.sends.some(({ records }) => records.length > 1)

export const REORDERED_RECORD: readonly RecordRule<Reordering>[] = [
  { cause: 'key-not-preserved', needs: ['isSplit'] },
  { cause: 'concurrent-sends', needs: [isIdempotent] },
  { cause: 'reordered-retry', needs: [hadRetry, holdsSeveral, failedItself] },
  { cause: 'reordered-retry', or: ['concurrent-sends'], needs: [hadRetry, holdsSeveral] },
  { cause: 'concurrent-sends', or: ['reordered-retry'], needs: [hadRetry] },
  { cause: 'concurrent-sends' },
]
