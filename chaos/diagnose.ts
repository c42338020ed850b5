// Infers the likely bug from the requests that involved a record.
import type { CommitEntry, EndTxnEntry, FetchEntry, ProduceEntry } from './evidence.ts'
import type { Cause } from './report.ts'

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
    'The offset was committed before the output had been sent. Send the output and wait for its acknowledgement first.',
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
    'The application processed a record of an aborted transaction. Set isolation.level=read_committed (readUncommitted: false in kafkajs).',
  redelivery:
    'The record was consumed again after its output had been written. For exactly-once delivery, write the output and the offsets in one transaction, and rewind the consumer after an abort. Otherwise make the readers of the output tolerate duplicates.',
  'concurrent-sends':
    'A later record was written first. Await each send before the next, or use an idempotent producer and call it in input order.',
  unknown: null,
}

/** `others` are histories of delivered records, which show the application's usual order. */
export function diagnoseLoss(
  { fetches, produces, commits }: RecordHistory,
  others: readonly RecordHistory[],
): Cause {
  const last = produces.at(-1)
  if (last === undefined) {
    if (fetches.length === 0) return 'offset-reset'
    // If the application normally sends before it commits, this send was still queued in its client.
    return others.some(wasSentBeforeCommit) ? 'unawaited-send' : 'commit-before-processing'
  }
  if (last.isTransactional) {
    const isSeparate = commits.some(({ isTransactional }) => !isTransactional)
    return isSeparate ? 'offsets-outside-transaction' : 'unknown'
  }
  if (!isAcknowledged(last) && last.acks !== 0) return 'unawaited-send'
  return last.acks === ACKS_ALL ? 'unknown' : 'weak-acks'
}

export function diagnoseDuplicate(history: RecordHistory): Cause {
  const { fetches, abortedFetches, produces, commits } = history
  if (abortedFetches.some(({ isReadCommitted }) => !isReadCommitted)) return 'read-uncommitted'
  const [first, ...later] = produces
  const last = later.at(-1)
  if (first === undefined || last === undefined) return 'unknown'
  // A retry can be followed by a redelivery, so look for any two sends without a fetch in between.
  const retried = produces.filter((send, index) => {
    const nextMs = produces[index + 1]?.atMs ?? -1
    const isRefetch = ({ atMs }: FetchEntry): boolean => atMs > send.atMs && atMs <= nextMs
    return nextMs >= 0 && send.error !== 'NOT_LEADER_OR_FOLLOWER' && !fetches.some(isRefetch)
  })
  if (retried.some((send) => send.producerId < 0 && !isAcknowledged(send))) {
    return 'non-idempotent-retry'
  }
  if (retried.length === later.length) return 'application-retry'
  const isSeparate = last.isTransactional && !commits.some((commit) => commit.isTransactional)
  return isSeparate ? 'offsets-outside-transaction' : 'redelivery'
}

function wasSentBeforeCommit({ produces: [send], commits: [commit] }: RecordHistory): boolean {
  return send !== undefined && commit !== undefined && send.atMs < commit.atMs
}

function isAcknowledged({ error, isDelivered }: ProduceEntry): boolean {
  return error === 'NONE' && isDelivered
}
