import type { Cause } from '../report.ts'

/** What happened, without the advice, for the causes that a student should work out alone. */
export const OBSERVATIONS = {
  'commit-before-processing': 'The offset was committed before the output had been written.',
  'marked-before-processing':
    'The record was delivered again before its output had been stored, and was then skipped, as if it were a duplicate.',
  'unawaited-send': 'The offset was committed although the output had not been acknowledged.',
  'weak-acks':
    'The producer did not wait for replication, so the record was lost with its leader or its connection.',
  'offset-reset': 'The consumer started after the record.',
  'non-idempotent-retry': 'The producer retried a request that the broker had already appended.',
  'application-retry':
    'The application sent the record again as a new record, which idempotence cannot detect.',
  'offsets-outside-transaction': 'The output and the offsets were committed separately.',
  redelivery: 'The record was consumed again after its output had been written.',
  'concurrent-sends': 'A later record was written first.',
  'ignored-send-error': 'A write failed, and the offset was committed anyway.',
  'out-of-order-commit':
    'A later record finished first, and its offset was committed past this one.',
  'commit-on-shutdown':
    'After SIGTERM, the application committed records that it had not processed.',
  'dropped-on-rebalance':
    'The record was discarded during a rebalance, and a later offset was committed.',
  'zombie-not-fenced': 'An instance that had lost its partitions still committed its transaction.',
  'consumer-stopped': 'The consumer stopped for good while the process kept running.',
  'key-not-preserved':
    'Records with the same key went to different partitions, so their order is lost.',
  'reordered-retry': 'A Produce request failed, and a later record was appended before the retry.',
  'commit-on-timer':
    'The application waits for its sends, but an automatic or asynchronous commit included the record that it was still processing.',
  'skipped-records':
    'No output was sent for the record, and the consumer continued with later records.',
} as const satisfies Partial<Record<Cause, string>>

export const REMEDIES: Readonly<Record<Cause, string | null>> = {
  'commit-before-processing': `${OBSERVATIONS['commit-before-processing']} Write the output and wait for its acknowledgement first; with auto-commit, store an offset only after that.`,
  'marked-before-processing': `${OBSERVATIONS['marked-before-processing']} Mark a record as processed only after its output is stored, or in the same transaction.`,
  'unawaited-send': `${OBSERVATIONS['unawaited-send']} Await every send, or flush the producer, and check for errors before the commit.`,
  'weak-acks': `${OBSERVATIONS['weak-acks']} Use acks=all, with min.insync.replicas of at least 2.`,
  'offset-reset': `${OBSERVATIONS['offset-reset']} Without a valid committed offset, as without a group, after a crash before its first commit or after retention, it starts at the end of the partition, unless you set auto.offset.reset=earliest (OffsetOldest in sarama; fromBeginning in kafkajs; mode: 'committed' with fallbackMode: 'earliest' in @platformatic/kafka).`,
  'non-idempotent-retry': `${OBSERVATIONS['non-idempotent-retry']} Enable idempotence (enable.idempotence=true, or idempotent in kafkajs), so that the broker discards the retry.`,
  'application-retry': `${OBSERVATIONS['application-retry']} Leave retries to the producer, or abort the transaction before you retry.`,
  'offsets-outside-transaction': `${OBSERVATIONS['offsets-outside-transaction']} Add the offsets to the transaction (sendOffsetsToTransaction, or sendOffsets in kafkajs), and disable automatic commits.`,
  'read-uncommitted':
    'The application processed a record of an aborted transaction. Set isolation.level=read_committed (readUncommitted: false in kafkajs). If no producer of the topic uses transactions, pass --skip-faults aborted-input.',
  redelivery: `${OBSERVATIONS.redelivery} For exactly-once delivery, write the output and the offsets in one transaction, and rewind the consumer after an abort. For a database, make the write idempotent, with a unique key.`,
  'concurrent-sends': `${OBSERVATIONS['concurrent-sends']} Do not send a record until the previous one has succeeded, even if that one must be retried, or use an idempotent producer and call it in input order.`,
  'ignored-send-error': `${OBSERVATIONS['ignored-send-error']} Check the result of every write (the delivery report, or the HTTP status), and retry or exit instead of committing.`,
  'ignored-dependency-error':
    'A call to a database, an API or the registry failed, and the record was skipped or written without the result. Retry, exit or write a dead letter instead of committing.',
  'out-of-order-commit': `${OBSERVATIONS['out-of-order-commit']} With concurrent workers, commit only up to the oldest record that is unfinished.`,
  'commit-on-shutdown': `${OBSERVATIONS['commit-on-shutdown']} Finish the queued work first, or commit only the offsets of finished records.`,
  'dropped-on-rebalance': `${OBSERVATIONS['dropped-on-rebalance']} When partitions are revoked, flush their buffered records or leave them uncommitted, and keep those of the other partitions.`,
  'accepted-before-ack':
    'The service accepted the request although its write had not succeeded. Respond only after the acknowledgement, or store the request in an outbox and remove it only after the acknowledgement.',
  'zombie-not-fenced': `${OBSERVATIONS['zombie-not-fenced']} Pass the consumer's current group metadata, with its generation, when you add the offsets to the transaction.`,
  'consumer-stopped': `${OBSERVATIONS['consumer-stopped']} Restart the consumer after an error or a rebalance (the CRASH event in kafkajs), or exit, so that the process is restarted.`,
  'sink-retry':
    'The record was delivered once, but written twice, as after a lost reply. Make the write idempotent, with a unique key or an idempotency key.',
  'key-not-preserved': `${OBSERVATIONS['key-not-preserved']} Keep the key, and let it decide the partition.`,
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
  'reordered-retry': `${OBSERVATIONS['reordered-retry']} Enable idempotence (enable.idempotence=true), so that the broker rejects a batch that is out of sequence.`,
  'commit-on-timer': `${OBSERVATIONS['commit-on-timer']} Disable automatic commits (enable.auto.commit=false, also in your framework), and commit explicit offsets; in librdkafka, you can set enable.auto.offset.store=false instead.`,
  'skipped-records': `${OBSERVATIONS['skipped-records']} If your handler never received it, the client or the framework skipped it; check calls of pause, resume and seek, and try a later release.`,
  'aborted-not-filtered':
    'The consumer fetched with read_committed, but processed an aborted record. The broker returns such records with a list of the aborted transactions, and the client must discard them. Use a client that does.',
  'kafkajs-dropped-partition':
    'The requests match a defect of kafkajs 2.2.4: if a partition moves to a broker that has already acknowledged its part of a send, the retry omits that partition, and the call still resolves. Write to only one partition in each send, or use another client.',
  'state-not-restored':
    'After a restart, the aggregate lacked input that had been committed. Store the state before you commit its input, or in the same transaction, and restore it when partitions are assigned.',
  'connector-config':
    "A setting of the connector causes the violation. The report's remedy names it.",
  'task-failed':
    'Connect does not restart a failed task. If something in production does, pass --restart-failed-tasks.',
  'fetch-loop':
    'The client keeps fetching offsets that hold no input record, such as a gap that compaction has left. It must continue after the last offset of the batch. Try a later release, or another client.',
  'partial-write':
    "Only some of the record's writes succeeded, and no redelivery added the others. Make them one transaction, or make each write idempotent instead of skipping a known record.",
  'deleted-on-start':
    'All rows of a table disappeared when the application restarted, as after DROP TABLE or a forced schema synchronization. Create a table only if it does not exist. If it is a cache or a queue, name it with --ignore-topic.',
  'valid-record-rejected':
    'A repeated delivery or a failed write was treated as an invalid record. Skip a record that is already stored, and retry after a database error. If the table is meant for such records, name it with --dead-letter or --ignore-topic.',
  'dual-write':
    'A request failed between two writes, and only the first one remained. Store the event in an outbox table, in the same transaction as the row, and publish it from there. If such rows are deliberately pending, exclude them from the sink, as in --sink-sql "SELECT id FROM orders WHERE status <> \'pending\'". If your callers retry, pass --workload-retries.',
  'stale-address':
    'A client must request metadata again when it cannot reach a broker, and from the bootstrap servers when it can reach none. If yours does not, exit when sends or polls keep failing, so that the process is restarted.',
  'stale-topic-id':
    'A re-created topic has a new ID, and the client must take it from the metadata. Try a later release, or restart the clients whenever you re-create a topic.',
  'stale-epoch':
    'The leader epochs of a re-created topic start at 0, and the client must accept them when the topic ID changes. Try a later release, or restart the clients whenever you re-create a topic.',
  'stale-offset':
    'The consumer kept an offset from before its records were destroyed, although later records have the same offsets. Reset any offsets that you store yourself, and use a client that detects truncation with leader epochs (KIP-320).',
  'stale-replica':
    'The consumer must use the leader while its preferred read replica is down, and reach that replica again when it is back (KIP-392). Try a later release, or remove client.rack, so that it fetches only from leaders.',
  'stuck-on-redelivery':
    'The application does not get past a record that it has already processed, as when an insert keeps failing on a unique key. Kafka delivers records again after a crash or a rebalance, so treat a known record as a success, for example with an upsert.',
  unknown: null,
}

/** A share consumer rejects these settings, because they are configs of its group (KIP-932). */
export const SHARE_REMEDIES: Readonly<Partial<Record<Cause, string>>> = {
  'read-uncommitted':
    'The application processed a record of an aborted transaction. Set the group config share.isolation.level=read_committed. If no producer of the topic uses transactions, pass --skip-faults aborted-input.',
  'offset-reset':
    'The application never acquired the record. A share group starts at the end of a partition, unless you set the group config share.auto.offset.reset=earliest.',
  redelivery:
    'The record was delivered again after its output had been written. A share group cannot acknowledge records in a transaction, so make the write idempotent, with a unique key.',
}
