// Why a record has an output twice, or has one although its transaction aborted.
import type { ProduceEntry } from '../history/entries.ts'
import { isAcknowledged, type RecordRequests, type RecordRule } from './record-rule.ts'
import type { RuleCondition } from './rule.ts'

export interface Duplicate extends RecordRequests {
  readonly app: 'service' | 'connector'
  readonly destination: 'topic' | 'sink'
  /** How often the input has the record, outside aborted transactions. */
  readonly inputCopies: number
}

type Aborted = Pick<RecordRequests, 'abortedFetches'>
type When = RuleCondition<Duplicate>

const sendsOf = ({ produces }: Duplicate): ProduceEntry[] => produces.filter(mayBeAppended)
const lastSendMsOf = (record: Duplicate): number => sendsOf(record).at(-1)?.atMs ?? 0

const isConnector: When = ({ app }) => app === 'connector'
const isSink: When = ({ destination }) => destination === 'sink'
const isTwiceInInput: When = ({ inputCopies }) => inputCopies > 1
const wasFetchedTwice: When = ({ fetches }) => fetches.length > 1
const wasSentTwice: When = (record) => sendsOf(record).length > 1
const wasInTransaction: When = (record) => sendsOf(record).at(-1)?.isTransactional === true
const hadTxnCommit: When = ({ commits }) => commits.some((each) => each.isTransactional)
const fetchedAborted: RuleCondition<Aborted> = ({ abortedFetches }) => abortedFetches.length > 0

const readsUncommitted: RuleCondition<Aborted> = ({ abortedFetches }) =>
  abortedFetches.some(({ isReadCommitted }) => !isReadCommitted)

/** With read_committed, the client filters a Fetch response, but the broker filters for a share group. */
const mustFilter: RuleCondition<Aborted> = ({ abortedFetches }) =>
  abortedFetches.every(({ isReadCommitted, isShare }) => isReadCommitted && isShare !== true)

const wasOnlyRetried: When = (record) =>
  wasSentTwice(record) && retriedSendsOf(record).length === sendsOf(record).length - 1

const hadUnsafeRetry: When = (record) =>
  retriedSendsOf(record).some((send) => send.producerId < 0 && !isAcknowledged(send))

const sentAbortedCopy: When = (record) =>
  record.abortedFetches.some(({ atMs }) => atMs <= lastSendMsOf(record)) &&
  sendsOf(record).every(isAcknowledged)

/** The sends that were repeated without a fetch in between. A redelivery can follow such a retry. */
function retriedSendsOf(record: Duplicate): readonly ProduceEntry[] {
  const sends = sendsOf(record)
  const wasFetched = (fromMs = 0, toMs = 0): boolean =>
    record.fetches.some(({ atMs }) => atMs > fromMs && atMs <= toMs)
  // A leader that has just been replaced may have appended the batch that it rejects.
  const hadNoEffect = ({ error }: ProduceEntry): boolean =>
    error === 'NOT_LEADER_OR_FOLLOWER' && wasFetched(sends[0]?.atMs, lastSendMsOf(record))

  return sends
    .slice(0, -1)
    .filter((send, index) => !hadNoEffect(send) && !wasFetched(send.atMs, sends[index + 1]?.atMs))
}

/**
 * Whether the first sender committed after another producer had taken over, or a former owner of the
 * partition continued from a position that the first sender had committed.
 */
function hadZombie(record: Duplicate): boolean {
  const [first, ...later] = sendsOf(record)
  const isFirst = (each: { producerId?: number }): boolean => each.producerId === first?.producerId
  const commits = record.commits.filter(({ error }) => error === 'NONE')
  const endMs = record.transactionEnds.find((end) => isFirst(end) && end.isCommit)?.respondedMs

  return commits
    .filter(({ isUnfenced }) => isUnfenced === true)
    .some((commit) =>
      isFirst(commit)
        ? later.some((send) => !isFirst(send) && send.atMs < (endMs ?? commit.respondedMs ?? 0))
        : endMs !== undefined && commit.group === commits.find(isFirst)?.group,
    )
}

export function mayBeAppended({ error }: ProduceEntry): boolean {
  return error !== 'NOT_ENOUGH_REPLICAS' && error !== 'TOPIC_AUTHORIZATION_FAILED'
}

export const ABORTED_RECORD: readonly RecordRule<Aborted>[] = [
  { cause: 'aborted-not-filtered', needs: [fetchedAborted, mustFilter] },
  { cause: 'read-uncommitted', needs: [fetchedAborted] },
]

export const DUPLICATED_RECORD: readonly RecordRule<Duplicate>[] = [
  { cause: 'duplicate-input', needs: [isTwiceInInput] },
  { cause: 'read-uncommitted', needs: [readsUncommitted], refutedBy: [isConnector] },
  { cause: 'zombie-not-fenced', needs: [wasSentTwice, hadZombie], refutedBy: [isConnector] },
  { cause: 'non-idempotent-retry', needs: [hadUnsafeRetry], refutedBy: [readsUncommitted] },
  { cause: 'task-replay', needs: [isConnector] },
  { cause: 'aborted-not-filtered', needs: [wasOnlyRetried, sentAbortedCopy, mustFilter] },
  { cause: 'read-uncommitted', needs: [wasOnlyRetried, sentAbortedCopy] },
  { cause: 'application-retry', needs: [wasOnlyRetried] },
  {
    cause: 'offsets-outside-transaction',
    needs: [wasSentTwice, wasInTransaction],
    refutedBy: [hadTxnCommit],
  },
  { cause: 'redelivery', needs: [wasSentTwice] },
  { cause: 'redelivery', needs: [isSink, wasFetchedTwice] },
  { cause: 'sink-retry', needs: [isSink] },
]
