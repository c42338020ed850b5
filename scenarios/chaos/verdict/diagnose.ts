// Infers the likely bug from the requests that involved a record.
import { ErrorCode, isRetriable } from '../../../src/wire/error-codes.ts'
import type { EffectEntry } from '../history/evidence.ts'
import {
  isSamePartition,
  type CommitEntry,
  type EndTxnEntry,
  type FetchEntry,
  type ProduceEntry,
  type ResetEntry,
} from '../../../platform/history/entries.ts'
import type { Cause } from '../report.ts'

/** The requests that involved one record, each list in order of time. */
export interface RecordHistory {
  readonly fetches: readonly FetchEntry[]
  /** The fetches of a copy that was written in an aborted transaction. */
  readonly abortedFetches: readonly FetchEntry[]
  readonly produces: readonly ProduceEntry[]
  /** The commits past the record, up to the first that succeeded. */
  readonly commits: readonly CommitEntry[]
  /** The ends of the transactions that contain one of `produces`. */
  readonly transactionEnds: readonly EndTxnEntry[]
  /** In a simulation, the statements, file writes and HTTP calls that have its ID. */
  readonly effects?: readonly EffectEntry[]
  /** The offset reset that skipped a lost record. */
  readonly reset?: ResetEntry
}

const ACKS_ALL = -1
/** It takes this many records to show that an application waits for its sends. */
const HABIT_RECORDS = 10

/** The causes that fit the evidence, starting with the most likely. */
export type Diagnosis = readonly [Cause, ...Cause[]]

/** What happened around a lost record. */
export interface LossContext {
  /** The histories of delivered records, which show the application's usual order. */
  readonly others: readonly RecordHistory[]
  readonly isAccepted: boolean
  readonly isSink: boolean
  /** Whether the last record that the commit covers had been stored by then. */
  readonly wasOvertaken: boolean
  /** Whether the application fetched it more than once. */
  readonly wasRedelivered?: boolean
  /** Whether partitions were reassigned between its delivery and its commit. */
  readonly hadRebalance?: boolean
  /** Whether outputs overtake each other even without a retry, as those of concurrent workers do. */
  readonly isConcurrent?: boolean
  /** Whether the commit followed SIGTERM. */
  readonly isShutdown: boolean
  /** Whether a dependency, or Produce requests, were failing between its delivery and its commit. */
  readonly hadDependencyErrors: boolean
  readonly hadWriteErrors: boolean
  /** Whether an output's leader changed in that time, so that a send may have failed unseen. */
  readonly hadElection?: boolean
  /** Whether its group had an earlier offset in the partition that was still in the log. */
  readonly hadValidOffset?: boolean
  /** Whether the process committed exactly up to this record, and never got past it. */
  readonly wasCurrent?: boolean
  readonly fitsKafkajsDefect?: boolean
}

export function diagnoseLoss(history: RecordHistory, context: LossContext): Diagnosis {
  const { fetches, produces, commits } = history
  const last = produces.at(-1)
  const wasWritten = last !== undefined && !last.isTransactional && isAcknowledged(last)
  if (history.reset !== undefined && !wasWritten) return ['offset-reset']

  if (last?.isTransactional === true) {
    const isSeparate = commits.some(({ isTransactional }) => !isTransactional)
    if (isSeparate) return ['offsets-outside-transaction']
    return [(last.error ?? 'NONE') === 'NONE' ? 'unknown' : 'ignored-send-error']
  }
  if (last !== undefined && (isAcknowledged(last) || last.acks === 0)) {
    return [last.acks === ACKS_ALL ? 'unknown' : 'weak-acks']
  }
  if (context.isAccepted) return ['accepted-before-ack']
  if (last === undefined && fetches.length === 0) return diagnoseUnfetched(context)
  if (commits.length === 0) return ['unknown']

  const diagnosis = diagnoseEarlyCommit(history, context)
  if (!wasMarked(history)) return diagnosis
  return [
    'marked-before-processing',
    ...diagnosis.filter((cause) => cause !== 'marked-before-processing'),
  ]
}

/** Whether the application stored the record's ID, and sent nothing when it got the record again. */
function wasMarked({ fetches, produces, effects = [] }: RecordHistory): boolean {
  const againMs = fetches.at(-1)?.atMs ?? 0
  return (
    effects.some(({ isWrite, atMs }) => isWrite && atMs < againMs) &&
    produces.every(({ atMs }) => atMs < againMs)
  )
}

/** The worker sends and commits for a task, so the task's bugs are in what it tells the worker. */
export function diagnoseConnectorLoss(history: RecordHistory, context: LossContext): Diagnosis {
  const { isSink, hadDependencyErrors } = context
  if (isSink && history.reset !== undefined) return ['offset-reset']
  if (isSink && history.fetches.length === 0) return diagnoseUnfetched(context)
  if (isSink) {
    return hadDependencyErrors
      ? ['ignored-send-error', 'commit-before-flush']
      : ['commit-before-flush']
  }
  const last = history.produces.at(-1)
  if (last === undefined) return ['source-offset-ahead', 'source-ack-before-write']
  if (isAcknowledged(last) || last.acks === 0) return diagnoseLoss(history, context)
  return ['source-ack-before-write', 'source-offset-ahead']
}

function diagnoseUnfetched({ hadValidOffset }: LossContext): Diagnosis {
  return [hadValidOffset === true ? 'skipped-records' : 'offset-reset']
}

function diagnoseEarlyCommit(
  { fetches, produces, commits }: RecordHistory,
  context: LossContext,
): Diagnosis {
  const { others, isSink, wasOvertaken, isShutdown, hadWriteErrors, hadDependencyErrors } = context
  const [first, last] = [produces[0], produces.at(-1)]
  if (isSink && last === undefined) {
    if (isShutdown) return ['commit-on-shutdown', 'commit-before-processing']
    if (hadDependencyErrors && context.wasRedelivered === true)
      return ['ignored-send-error', 'marked-before-processing', 'commit-before-processing']
    if (hadDependencyErrors) return ['ignored-send-error', 'commit-before-processing']
    if (wasOvertaken && context.hadRebalance === true)
      return ['dropped-on-rebalance', 'out-of-order-commit', 'commit-before-processing']
    return wasOvertaken
      ? ['out-of-order-commit', 'commit-before-processing']
      : ['commit-before-processing']
  }
  const commitMs = commits.at(-1)?.atMs ?? Infinity
  const waits = others.length > 0 && !others.some(wasCommittedEarly)
  const isOftenEarly = others.filter(wasCommittedEarly).length > others.length / 4
  if (isShutdown && others.length > 0 && !isOftenEarly) return ['commit-on-shutdown']
  if (context.fitsKafkajsDefect === true && waits && context.isConcurrent !== true)
    return ['kafkajs-dropped-partition', 'ignored-send-error']

  const isUnordered = wasOvertaken && context.isConcurrent === true && !isOftenEarly
  // After a retriable error, the client may still have been retrying.
  if (isUnordered && !isFatal(last?.error ?? 'NONE') && !hadDependencyErrors)
    return ['out-of-order-commit', hadWriteErrors ? 'ignored-send-error' : 'unawaited-send']
  const isRedelivered =
    last !== undefined && fetches.some(({ atMs }) => atMs > last.atMs && atMs <= commitMs)
  if (isRedelivered && waits) {
    return [
      'marked-before-processing',
      hadWriteErrors ? 'ignored-send-error' : 'commit-before-processing',
    ]
  }

  const isSequential = context.isConcurrent === false
  const usuallyWaits =
    others.length >= HABIT_RECORDS &&
    others.filter(wasCommittedEarly).length <= others.length / HABIT_RECORDS
  const mayBeWaiting =
    context.wasCurrent === true && usuallyWaits && isSequential && !hadDependencyErrors
  if (last?.isDelivered === true && (last.respondedMs ?? 0) <= commitMs) {
    // The application had been told of the error when it committed.
    if (mayBeWaiting && !isFatal(last.error ?? 'NONE'))
      return ['ignored-send-error', 'commit-on-timer']
    return waits ? ['ignored-send-error'] : ['unawaited-send', 'ignored-send-error']
  }
  if (mayBeWaiting && last !== undefined) return ['commit-on-timer']

  if (first !== undefined && first.atMs <= commitMs && first.atMs !== commits.at(-1)?.respondedMs) {
    if (!wasOvertaken || isSequential) return ['unawaited-send']
    // Concurrent workers rarely finish out of order, but a send that is not awaited is often late.
    return isOftenEarly
      ? ['unawaited-send', 'out-of-order-commit']
      : ['out-of-order-commit', 'unawaited-send']
  }
  if (hadDependencyErrors && last === undefined)
    return ['ignored-dependency-error', 'commit-before-processing']
  if (hadWriteErrors && waits) return ['ignored-send-error', 'unawaited-send']
  if (wasOvertaken && context.hadRebalance === true && waits && last === undefined)
    return ['dropped-on-rebalance', isSequential ? 'skipped-records' : 'out-of-order-commit']
  if (wasOvertaken && !isSequential) return ['out-of-order-commit']
  if (wasOvertaken && last === undefined && !isOftenEarly) {
    return context.hadElection === true
      ? ['ignored-send-error', 'unawaited-send', 'skipped-records']
      : ['skipped-records']
  }
  if (mayBeWaiting) return ['commit-on-timer', 'unawaited-send']

  return diagnoseByHabit(others, last !== undefined)
}

/** If the application normally sends before it commits, this send may have been queued in its client. */
function diagnoseByHabit(others: readonly RecordHistory[], wasSent: boolean): Diagnosis {
  if (others.some(wasSentBeforeCommit) || (others.length === 0 && wasSent))
    return ['unawaited-send', 'commit-before-processing']

  return others.some(wasSentDuringCommit)
    ? ['commit-before-processing', 'unawaited-send']
    : ['commit-before-processing']
}

export function diagnoseDuplicate(history: RecordHistory): Cause {
  const { fetches, abortedFetches, commits, transactionEnds } = history
  const produces = history.produces.filter(mayBeAppended)
  if (abortedFetches.some(({ isReadCommitted }) => !isReadCommitted)) return 'read-uncommitted'
  const [first, ...later] = produces
  const last = later.at(-1)
  if (first === undefined || last === undefined) return 'unknown'
  const endOf = (producerId: number): number | undefined =>
    transactionEnds.find((end) => end.producerId === producerId && end.isCommit)?.respondedMs
  // The first sender committed after another producer had taken over.
  const isZombie = ({ isUnfenced, error, producerId, respondedMs = 0 }: CommitEntry): boolean =>
    isUnfenced === true &&
    error === 'NONE' &&
    producerId === first.producerId &&
    later.some(
      (send) => send.producerId !== producerId && send.atMs < (endOf(producerId) ?? respondedMs),
    )
  // Or a former owner of the partition continued from a position that was already committed.
  const firstCommit = commits.find(
    ({ producerId, error }) => producerId === first.producerId && error === 'NONE',
  )
  const isStale = ({ isUnfenced, error, producerId, group }: CommitEntry): boolean =>
    isUnfenced === true &&
    error === 'NONE' &&
    producerId !== first.producerId &&
    group === firstCommit?.group &&
    endOf(first.producerId) !== undefined
  if (commits.some(isZombie) || commits.some(isStale)) return 'zombie-not-fenced'
  const isRedelivered = fetches.some(({ atMs }) => atMs > first.atMs && atMs <= last.atMs)
  // A retry can be followed by a redelivery, so look for any two sends without a fetch in between.
  const retried = produces.filter((send, index) => {
    const nextMs = produces[index + 1]?.atMs ?? -1
    const isRefetch = ({ atMs }: FetchEntry): boolean => atMs > send.atMs && atMs <= nextMs
    // A leader that has just been replaced may have appended the batch that it rejects.
    const hadNoEffect = send.error === 'NOT_LEADER_OR_FOLLOWER' && isRedelivered
    return nextMs >= 0 && !hadNoEffect && !fetches.some(isRefetch)
  })
  if (retried.some((send) => send.producerId < 0 && !isAcknowledged(send))) {
    return 'non-idempotent-retry'
  }
  if (retried.length === later.length) {
    const isCopy =
      abortedFetches.some(({ atMs }) => atMs <= last.atMs) && produces.every(isAcknowledged)
    return isCopy ? diagnoseAborted(abortedFetches) : 'application-retry'
  }
  const isSeparate = last.isTransactional && !commits.some((commit) => commit.isTransactional)
  return isSeparate ? 'offsets-outside-transaction' : 'redelivery'
}

/** With read_committed, the client filters a Fetch response, but the broker filters for a share group. */
export function diagnoseAborted(fetches: readonly FetchEntry[]): Cause {
  if (fetches.length === 0) return 'unknown'

  const mustFilter = fetches.every(
    ({ isReadCommitted, isShare }) => isReadCommitted && isShare !== true,
  )
  return mustFilter ? 'aborted-not-filtered' : 'read-uncommitted'
}

/** `early` has overtaken `late`. `sends` are all Produce requests of the run. */
export function diagnoseReordering(
  late: RecordHistory,
  early: RecordHistory,
  sends: readonly ProduceEntry[],
): Diagnosis {
  const overtaking = early.produces.find(({ error }) => error === 'NONE')
  const retry = late.produces.find(({ error }) => error === 'NONE')
  if (overtaking === undefined || retry === undefined || retry.producerId >= 0)
    return ['concurrent-sends']

  const fetchedMs = late.fetches.findLast(({ atMs }) => atMs <= retry.atMs)?.atMs ?? 0
  const failures = sends
    .slice(0, sends.indexOf(overtaking))
    .filter(
      (send) =>
        isSamePartition(send, retry) &&
        send.atMs >= fetchedMs &&
        send.acks !== 0 &&
        !isAcknowledged(send),
    )
  const own = failures.findLast((send) => late.produces.includes(send))
  const failed = own ?? failures.at(-1)
  // A client does not retry after a fatal error.
  if (failed === undefined || isFatal(failed.error ?? 'NONE')) return ['concurrent-sends']

  // A client that never has two records at once cannot reorder them.
  const hasSeveral =
    (failed.respondedMs ?? 0) > overtaking.atMs || sends.some(({ records }) => records.length > 1)
  if (!hasSeveral) return ['concurrent-sends', 'reordered-retry']
  return own === undefined ? ['reordered-retry', 'concurrent-sends'] : ['reordered-retry']
}

function mayBeAppended({ error }: ProduceEntry): boolean {
  return error !== 'NOT_ENOUGH_REPLICAS' && error !== 'TOPIC_AUTHORIZATION_FAILED'
}

export function isFatal(error: string): boolean {
  return error !== 'NONE' && !isRetriable(ErrorCode[error as keyof typeof ErrorCode])
}

function wasSentBeforeCommit({ produces: [send], commits: [commit] }: RecordHistory): boolean {
  return send !== undefined && commit !== undefined && send.atMs < commit.atMs
}

function wasSentDuringCommit({ produces: [send], commits: [commit] }: RecordHistory): boolean {
  return send !== undefined && send.atMs < (commit?.respondedMs ?? 0)
}

function wasCommittedEarly({ produces, commits: [commit] }: RecordHistory): boolean {
  const isEarlier = (send: ProduceEntry): boolean =>
    send.acks === 0 || (send.respondedMs ?? send.atMs) <= (commit?.atMs ?? Infinity)
  return !produces.some(isEarlier)
}

export function isAcknowledged({ error, isDelivered }: ProduceEntry): boolean {
  return error === 'NONE' && isDelivered
}
