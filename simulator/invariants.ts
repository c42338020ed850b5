/**
 * The name and rule of every invariant, keyed by its code. Codes appear in `verdict:` lines, JSON
 * output and saved schedules, so they must not change. All other text uses the name.
 */
export const INVARIANTS = {
  R1: [
    'log-matching',
    'Replicas with the same offset and leader epoch have identical logs up to that offset.',
  ],
  R2: ['replicas-agree', 'Two replicas have the same records below both of their high watermarks.'],
  R3: [
    'offsets-increase',
    'Within a log, offsets increase, batches do not overlap and epochs never decrease.',
  ],
  R4: ['real-time-order', 'A record sent after another was acknowledged has a higher offset.'],
  R5: ['one-leader-per-epoch', 'A partition has at most one leader in each leader epoch.'],
  R6: ['leader-epoch-monotonic', 'The leader epoch that a broker acts on never decreases.'],
  R7: ['leader-completeness', 'A cleanly elected leader has every committed record.'],
  R8: ['isr-completeness', 'Every live ISR member has every committed record.'],
  R9: [
    'leader-waits-for-isr',
    'The leader waits for every member of the ISR that the controller has.',
  ],
  R10: [
    'high-watermark-bounded',
    'The high watermark is within every log of the maximal ISR, and does not advance below min.insync.replicas.',
  ],
  R11: ['high-watermark-monotonic', 'The high watermark that clients see never decreases.'],
  R12: [
    'compaction-keeps-latest',
    'Compaction keeps the newest record of every key at its offset.',
  ],
  R13: [
    'log-start-bounded',
    'The log start offset never decreases and never passes the high watermark.',
  ],
  R14: [
    'safe-truncation',
    'A follower truncates only by leader epoch, and never removes committed records.',
  ],
  R15: [
    'stale-fetches-ignored',
    'A leader counts only fetches from its own epoch and a registered broker incarnation.',
  ],
  R16: [
    'valid-isr-changes',
    'The ISR contains only unfenced replicas, and changes by compare-and-set.',
  ],
  D1: ['acknowledged-writes-survive', 'No record acknowledged with acks=all is lost.'],
  D2: ['no-phantom-reads', 'Every record that is read was sent.'],
  D3: [
    'reads-are-stable',
    'Consumers read only committed records, and a record that was read stays in the log.',
  ],
  D4: ['failed-writes-invisible', 'A record whose send definitely failed is never read.'],
  D5: ['reads-in-order', 'A consumer never skips a record and never goes back.'],
  D6: [
    'acknowledged-offset-correct',
    'An acknowledgement carries the actual offset, even for a retry.',
  ],
  D7: [
    'corruption-contained',
    'Corrupt data is not served or replicated, and a corrupt replica is not elected.',
  ],
  D8: [
    'acks-all-waits',
    'A response to acks=all waits for the high watermark and min.insync.replicas.',
  ],
  D9: ['replicas-converge', 'In an idle cluster, all replicas are equal and match their files.'],
  P1: ['no-duplicates', 'A record sent in one producer session is in the log at most once.'],
  P2: [
    'sequence-gaps-rejected',
    'A sequence gap is rejected, and a duplicate is not reported as a gap.',
  ],
  P3: ['old-producer-epoch-rejected', 'A batch with an older producer epoch is rejected.'],
  P4: ['producer-state-matches-log', 'The producer state equals a replay of the log.'],
  P5: ['producer-order', 'The records of a producer session are in the log in send order.'],
  T1: ['atomic-transactions', 'Either all records of a transaction are committed or none are.'],
  T2: ['no-aborted-reads', 'A read_committed consumer never receives an aborted record.'],
  T3: [
    'no-dirty-reads',
    'A read_committed consumer never receives a record before its commit was requested.',
  ],
  T4: ['zombie-producers-fenced', 'A producer that was replaced cannot write or commit.'],
  T5: ['transactions-isolated', 'A request of one transaction never takes effect in another.'],
  T6: [
    'last-stable-offset-correct',
    'Transactions end in time, and the last stable offset is where the first open one starts.',
  ],
  T7: ['aborted-index-matches-log', 'The list of aborted transactions matches the log.'],
  T8: [
    'exactly-once-processing',
    'The output records and input offsets of a transaction commit together.',
  ],
  T9: [
    'transaction-log-valid',
    'The transaction log goes from decision to markers to completion, and the coordinator state equals its replay.',
  ],
  G1: [
    'single-owner',
    'A partition has one owner per generation or, under KIP-848, one whose commits are accepted.',
  ],
  G2: ['generations-increase', 'Generations increase, and each has one protocol and one leader.'],
  G3: ['stale-commits-rejected', 'An offset commit from an old generation has no effect.'],
  G4: ['committed-offset-current', 'The committed offset is that of the last accepted commit.'],
  G5: ['group-state-matches-log', 'The group coordinator state equals a replay of its log.'],
  G6: [
    'delivery-semantics',
    'Committing after processing is at-least-once, and committing before it is at-most-once.',
  ],
  G7: [
    'cooperative-handover',
    'A cooperative member keeps partitions that do not move, and those that move are unowned for one rebalance.',
  ],
  G8: [
    'static-membership',
    'A static member that returns in time keeps its assignment, and an older duplicate is fenced.',
  ],
  G9: [
    'group-stabilizes',
    'Without membership changes, a group becomes stable with every partition assigned.',
  ],
  S1: ['share-state-matches-log', 'The share coordinator state equals a replay of its log.'],
  S2: [
    'no-redelivery',
    'An accepted record is not redelivered, and no record exceeds the delivery limit.',
  ],
  S3: [
    'all-records-accepted',
    'A share group accepts every record that does not reach the delivery limit.',
  ],
  Q1: ['one-quorum-leader', 'The quorum has at most one leader in each epoch.'],
  Q2: [
    'one-vote-per-epoch',
    'A voter votes once per epoch, and persists the vote before it responds.',
  ],
  Q3: ['quorum-epoch-monotonic', 'The quorum epoch never decreases, even across a crash.'],
  Q4: [
    'metadata-log-matching',
    'Metadata logs with the same offset and epoch are identical up to that offset.',
  ],
  Q5: [
    'quorum-leader-completeness',
    'Every later quorum leader has every committed metadata record.',
  ],
  Q6: ['metadata-agreement', 'All nodes apply the same metadata.'],
  Q7: [
    'majority-commit',
    'A majority has the log up to the metadata high watermark, including an entry of the current epoch.',
  ],
  Q8: ['metadata-watermark-monotonic', 'The metadata high watermark never decreases.'],
  Q9: [
    'snapshot-matches-log',
    'The metadata log starts at a snapshot, which equals a replay of the committed records before it.',
  ],
  Q10: ['committed-metadata-kept', 'The metadata log is never truncated below its high watermark.'],
  Q11: [
    'safe-metadata-truncation',
    'Only uncommitted metadata is truncated, and a voter never retracts an acknowledgement.',
  ],
  Q12: [
    'metadata-applied-in-order',
    'A broker applies a growing prefix of the committed metadata.',
  ],
  Q13: ['deposed-controller-fenced', 'A deposed controller changes nothing.'],
  Q14: ['one-broker-epoch', 'Each broker ID has one live broker epoch.'],
  C1: ['source-records-durable', 'Every source record with a stored offset is in Kafka.'],
  C2: [
    'source-offsets-monotonic',
    'A source offset is stored after its record, and never decreases.',
  ],
  C3: [
    'exactly-once-source',
    'An exactly-once source writes each record to Kafka once, without gaps.',
  ],
  C4: ['sink-receives-all', 'A sink skips no records.'],
  C5: ['one-worker-per-task', 'A task runs on one worker at a time.'],
  C6: [
    'configs-converge',
    'All workers converge on the same connector configuration, and tasks are generated from it.',
  ],
  C7: ['task-status-correct', 'The status of a task names the worker that runs it.'],
  C8: [
    'dead-letters-exact',
    'The dead letter queue contains exactly the records that the sink rejected.',
  ],
  C9: [
    'config-read-your-writes',
    'An accepted configuration can be read back, and a rejected one is never returned.',
  ],
  C10: ['task-isolation', 'A task that fails or hangs does not stop other tasks.'],
  L1: [
    'cluster-recovers',
    'After healing, there is one active controller, and every live broker is unfenced and up to date.',
  ],
  L2: [
    'partitions-recover',
    'After healing, every partition has a leader and all live replicas are in the ISR.',
  ],
  L3: [
    'requests-complete',
    'After healing, every request completes and a new send with acks=all succeeds.',
  ],
  L4: ['consumers-catch-up', 'After healing, consumers reach the end of the log.'],
  L5: ['groups-and-tasks-run', 'After healing, consumer groups and Connect tasks are running.'],
  L6: [
    'transactions-end',
    'After healing, no transaction is open: the last stable offset equals the high watermark.',
  ],
  L7: ['reassignments-complete', 'After healing, no reassignment is in progress.'],
  L8: ['cluster-goes-idle', 'A cluster without client traffic becomes idle.'],
} as const satisfies Record<string, readonly [name: string, rule: string]>

export type InvariantId = keyof typeof INVARIANTS

/** Returns other failure codes, such as `CRASH`, unchanged. */
export function invariantName(code: string): string {
  return Object.hasOwn(INVARIANTS, code) ? INVARIANTS[code as InvariantId][0] : code
}

/** Returns `name (code)`, for text that the reader has to match to a `verdict:` line. */
export function invariantLabel(code: string): string {
  const name = invariantName(code)
  return name === code ? code : `${name} (${code})`
}
