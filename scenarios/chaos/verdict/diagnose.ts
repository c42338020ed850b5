// Infers the likely bug from the requests that involved a record.
import { ErrorCode, isRetriable } from '../../../src/wire/error-codes.ts'
import type { CommitEntry, EndTxnEntry, FetchEntry, ProduceEntry } from '../history/evidence.ts'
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
}

const ACKS_ALL = -1

export const REMEDIES: Readonly<Record<Cause, string | null>> = {
  'commit-before-processing':
    'The offset was committed before the output had been written. Write the output and wait for its acknowledgement first; with auto-commit, store an offset only after that.',
  'marked-before-processing':
    'The record was delivered again after its write had failed, and was then skipped, as if it were a duplicate. Mark a record as processed only after its output is stored, or in the same transaction.',
  'unawaited-send':
    'The offset was committed although the output had not been acknowledged. Await every send, or flush the producer, and check for errors before the commit.',
  'weak-acks':
    'The producer did not wait for replication, so the record existed only on a leader that failed. Use acks=all, with min.insync.replicas of at least 2.',
  'offset-reset':
    'The application never fetched the record. Without a committed offset it starts at the end of the partition, unless you set auto.offset.reset=earliest (fromBeginning in kafkajs).',
  'non-idempotent-retry':
    'The producer retried a request that the broker had already appended. Enable idempotence (enable.idempotence=true, or idempotent in kafkajs), so that the broker discards the retry.',
  'application-retry':
    'The application sent the record again as a new record, which idempotence cannot detect. Leave retries to the producer, or abort the transaction before you retry.',
  'offsets-outside-transaction':
    'The output and the offsets were committed separately. Add the offsets to the transaction (sendOffsetsToTransaction, or sendOffsets in kafkajs), and disable automatic commits.',
  'read-uncommitted':
    'The application processed a record of an aborted transaction. Set isolation.level=read_committed (readUncommitted: false in kafkajs). If no producer of the topic uses transactions, pass --skip-faults aborted-input.',
  redelivery:
    'The record was consumed again after its output had been written. For exactly-once delivery, write the output and the offsets in one transaction, and rewind the consumer after an abort. For a database, make the write idempotent, with a unique key.',
  'concurrent-sends':
    'A later record was written first. Await each send before the next, or use an idempotent producer and call it in input order.',
  'ignored-send-error':
    'A write failed, and the offset was committed anyway. Check the result of every write (the delivery report, or the HTTP status), and retry or exit instead of committing.',
  'ignored-dependency-error':
    'A call to a database, an API or the registry failed, and the record was skipped or written without the result. Retry, exit or write a dead letter instead of committing.',
  'out-of-order-commit':
    'A later record finished first, and its offset was committed past this one. With concurrent workers, commit only up to the oldest record that is unfinished.',
  'commit-on-shutdown':
    'After SIGTERM, the application committed records that it had not processed. Finish the queued work first, or commit only the offsets of finished records.',
  'dropped-on-rebalance':
    'The record was discarded during a rebalance, and a later offset was committed. When partitions are revoked, flush their buffered records or leave them uncommitted, and keep those of the other partitions.',
  'accepted-before-ack':
    'The service accepted the request although its write had not succeeded. Respond only after the acknowledgement, or store the request in an outbox and remove it only after the acknowledgement.',
  'zombie-not-fenced':
    "An instance that had lost its partitions still committed its transaction. Pass the consumer's current group metadata, with its generation, when you add the offsets to the transaction.",
  'consumer-stopped':
    'The consumer stopped for good while the process kept running. Restart the consumer after an error or a rebalance, or exit, so that the process is restarted.',
  'sink-retry':
    'The record was delivered once, but written twice, as after a lost reply. Make the write idempotent, with a unique key or an idempotency key.',
  'key-not-preserved':
    'Records with the same key went to different partitions, so their order is lost. Keep the key, and let it decide the partition.',
  'duplicate-input':
    'The input had the record twice, and both copies were processed. Store the IDs of processed records together with the results, and skip those that are known.',
  'undecodable-input':
    'The application does not get past a record that it cannot decode. Catch the error, and send the record to a dead letter topic.',
  'commit-before-flush':
    'The sink task let the worker commit a record that it had not stored. Store buffered records in flush or preCommit, or return only the offsets of stored records from preCommit.',
  'source-offset-ahead':
    'The source task resumed after a record that had not reached Kafka. Give each record its own source offset, not that of its batch, and resume with the first record after the stored offset.',
  'source-ack-before-write':
    'The source task released the record in the external system before Kafka had acknowledged it. Delete or acknowledge a record there only in commitRecord or commit.',
  'task-replay':
    'A task repeated its work since the last committed offset, as at-least-once delivery allows. For exactly-once delivery, a source needs exactly.once.source.support=enabled on the workers, and a sink must write idempotently or store its offsets with the data.',
  unknown: null,
}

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
}

export function diagnoseLoss(history: RecordHistory, context: LossContext): Diagnosis {
  const { fetches, produces, commits } = history
  const last = produces.at(-1)
  if (last?.isTransactional === true) {
    const isSeparate = commits.some(({ isTransactional }) => !isTransactional)
    if (isSeparate) return ['offsets-outside-transaction']
    return [(last.error ?? 'NONE') === 'NONE' ? 'unknown' : 'ignored-send-error']
  }
  if (last !== undefined && (isAcknowledged(last) || last.acks === 0)) {
    return [last.acks === ACKS_ALL ? 'unknown' : 'weak-acks']
  }
  if (context.isAccepted) return ['accepted-before-ack']
  if (last === undefined && fetches.length === 0) return ['offset-reset']
  return diagnoseEarlyCommit(history, context)
}

/** The worker sends and commits for a task, so the task's bugs are in what it tells the worker. */
export function diagnoseConnectorLoss(history: RecordHistory, context: LossContext): Diagnosis {
  const { isSink, hadDependencyErrors } = context
  if (isSink && history.fetches.length === 0) return ['offset-reset']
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
  const sendsFirst = others.some(wasSentBeforeCommit)
  const waits = others.length > 0 && !others.some(wasCommittedEarly)
  const isOftenEarly = others.filter(wasCommittedEarly).length > others.length / 4
  if (isShutdown && others.length > 0 && !isOftenEarly) return ['commit-on-shutdown']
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
  if (last?.isDelivered === true && (last.respondedMs ?? 0) <= commitMs) {
    // The application had been told of the error when it committed.
    return waits ? ['ignored-send-error'] : ['unawaited-send', 'ignored-send-error']
  }
  if (first !== undefined && first.atMs <= commitMs && first.atMs !== commits.at(-1)?.respondedMs) {
    if (!wasOvertaken) return ['unawaited-send']
    // Concurrent workers rarely finish out of order, but a send that is not awaited is often late.
    return isOftenEarly
      ? ['unawaited-send', 'out-of-order-commit']
      : ['out-of-order-commit', 'unawaited-send']
  }
  if (hadDependencyErrors && last === undefined)
    return ['ignored-dependency-error', 'commit-before-processing']
  if (hadWriteErrors && waits) return ['ignored-send-error', 'unawaited-send']
  if (wasOvertaken && context.hadRebalance === true && waits && last === undefined)
    return ['dropped-on-rebalance', 'out-of-order-commit']
  if (wasOvertaken) return ['out-of-order-commit']
  // If the application normally sends before it commits, this send may have been queued in its client.
  if (sendsFirst) return ['unawaited-send', 'commit-before-processing']
  return others.length > 0 || last === undefined
    ? ['commit-before-processing']
    : ['unawaited-send', 'commit-before-processing']
}

export function diagnoseDuplicate(history: RecordHistory): Cause {
  const { fetches, abortedFetches, produces, commits, transactionEnds } = history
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
  if (commits.some(isZombie)) return 'zombie-not-fenced'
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
  if (retried.length === later.length) return 'application-retry'
  const isSeparate = last.isTransactional && !commits.some((commit) => commit.isTransactional)
  return isSeparate ? 'offsets-outside-transaction' : 'redelivery'
}

function isFatal(error: string): boolean {
  return error !== 'NONE' && !isRetriable(ErrorCode[error as keyof typeof ErrorCode])
}

function wasSentBeforeCommit({ produces: [send], commits: [commit] }: RecordHistory): boolean {
  return send !== undefined && commit !== undefined && send.atMs < commit.atMs
}

function wasCommittedEarly({ produces, commits: [commit] }: RecordHistory): boolean {
  const isEarlier = (send: ProduceEntry): boolean =>
    send.acks === 0 || (send.respondedMs ?? send.atMs) <= (commit?.atMs ?? Infinity)
  return !produces.some(isEarlier)
}

export function isAcknowledged({ error, isDelivered }: ProduceEntry): boolean {
  return error === 'NONE' && isDelivered
}
