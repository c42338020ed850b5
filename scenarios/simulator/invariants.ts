/**
 * The code and rule of every invariant, keyed by its name. The source uses only names. Codes appear
 * in `verdict:` lines, JSON output and stored files, so they must not change.
 */
export const INVARIANTS = {
  'log-matching': [
    'R1',
    'Replicas with the same offset and leader epoch have identical logs up to that offset.',
  ],
  'replicas-agree': [
    'R2',
    'Two replicas have the same records below both of their high watermarks.',
  ],
  'offsets-increase': [
    'R3',
    'Within a log, offsets increase, batches do not overlap and epochs never decrease.',
  ],
  'real-time-order': ['R4', 'A record sent after another was acknowledged has a higher offset.'],
  'one-leader-per-epoch': ['R5', 'A partition has at most one leader in each leader epoch.'],
  'leader-epoch-monotonic': ['R6', 'The leader epoch that a broker acts on never decreases.'],
  'leader-completeness': [
    'R7',
    'A cleanly elected leader has every record that was committed in earlier epochs.',
  ],
  'isr-completeness': ['R8', 'Every live ISR member has every committed record.'],
  'leader-waits-for-isr': [
    'R9',
    'The leader waits for every member of the ISR that the controller has.',
  ],
  'high-watermark-bounded': [
    'R10',
    'The high watermark is within every log of the maximal ISR, and does not advance below min.insync.replicas.',
  ],
  'high-watermark-monotonic': ['R11', 'The high watermark that clients see never decreases.'],
  'compaction-keeps-latest': [
    'R12',
    'Compaction keeps the newest record of every key at its offset.',
  ],
  'log-start-bounded': [
    'R13',
    'The log start offset never decreases and never passes the high watermark.',
  ],
  'safe-truncation': [
    'R14',
    'A follower truncates only by leader epoch, and never removes committed records.',
  ],
  'stale-fetches-ignored': [
    'R15',
    'A leader counts only fetches from its own epoch and a registered broker incarnation.',
  ],
  'valid-isr-changes': [
    'R16',
    'The ISR contains only unfenced replicas, and changes by compare-and-set.',
  ],
  'acknowledged-writes-survive': ['D1', 'No record acknowledged with acks=all is lost.'],
  'no-phantom-reads': ['D2', 'Every record that is read was sent.'],
  'reads-are-stable': [
    'D3',
    'Consumers read only committed records, and a record that was read stays in the log.',
  ],
  'failed-writes-invisible': ['D4', 'A record whose send definitely failed is never read.'],
  'reads-in-order': ['D5', 'A consumer never skips a record and never goes back.'],
  'acknowledged-offset-correct': [
    'D6',
    'An acknowledgement carries the actual offset, even for a retry.',
  ],
  'corruption-contained': [
    'D7',
    'Corrupt data is not served or replicated, and a corrupt replica is not elected.',
  ],
  'acks-all-waits': [
    'D8',
    'A response to acks=all waits for the high watermark and min.insync.replicas.',
  ],
  'replicas-converge': ['D9', 'In an idle cluster, all replicas are equal and match their files.'],
  'no-duplicates': ['P1', 'A record sent in one producer session is in the log at most once.'],
  'sequence-gaps-rejected': [
    'P2',
    'A sequence gap is rejected, and a duplicate is not reported as a gap.',
  ],
  'old-producer-epoch-rejected': ['P3', 'A batch with an older producer epoch is rejected.'],
  'producer-state-matches-log': ['P4', 'The producer state equals a replay of the log.'],
  'producer-order': ['P5', 'The records of a producer session are in the log in send order.'],
  'atomic-transactions': ['T1', 'Either all records of a transaction are committed or none are.'],
  'no-aborted-reads': ['T2', 'A read_committed consumer never receives an aborted record.'],
  'no-dirty-reads': [
    'T3',
    'A read_committed consumer never receives a record before its commit was requested.',
  ],
  'zombie-producers-fenced': ['T4', 'A producer that was replaced cannot write or commit.'],
  'transactions-isolated': ['T5', 'A request of one transaction never takes effect in another.'],
  'last-stable-offset-correct': [
    'T6',
    'Transactions end in time, and the last stable offset is where the first open one starts.',
  ],
  'aborted-index-matches-log': ['T7', 'The list of aborted transactions matches the log.'],
  'exactly-once-processing': [
    'T8',
    'The output records and input offsets of a transaction commit together.',
  ],
  'transaction-log-valid': [
    'T9',
    'The transaction log goes from decision to markers to completion, and the coordinator state equals its replay.',
  ],
  'current-producer-not-fenced': [
    'T10',
    'A transactional producer is not fenced while its epoch is the current one.',
  ],
  'single-owner': [
    'G1',
    'A partition has one owner per generation or, under KIP-848, one whose commits are accepted.',
  ],
  'generations-increase': ['G2', 'Generations increase, and each has one protocol and one leader.'],
  'stale-commits-rejected': ['G3', 'An offset commit from an old generation has no effect.'],
  'committed-offset-current': ['G4', 'The committed offset is that of the last accepted commit.'],
  'group-state-matches-log': ['G5', 'The group coordinator state equals a replay of its log.'],
  'delivery-semantics': [
    'G6',
    'Committing after processing is at-least-once, and committing before it is at-most-once.',
  ],
  'cooperative-handover': [
    'G7',
    'A cooperative member keeps partitions that do not move, and those that move are unowned for one rebalance.',
  ],
  'static-membership': [
    'G8',
    'A static member that returns in time keeps its assignment, and an older duplicate is fenced.',
  ],
  'group-stabilizes': [
    'G9',
    'Without membership changes, a group becomes stable with every partition assigned.',
  ],
  'share-state-matches-log': ['S1', 'The share coordinator state equals a replay of its log.'],
  'no-redelivery': [
    'S2',
    'An accepted record is not redelivered, and no record exceeds the delivery limit.',
  ],
  'all-records-accepted': [
    'S3',
    'A share group accepts every record that does not reach the delivery limit.',
  ],
  'one-quorum-leader': ['Q1', 'The quorum has at most one leader in each epoch.'],
  'one-vote-per-epoch': [
    'Q2',
    'A voter votes once per epoch, and persists the vote before it responds.',
  ],
  'quorum-epoch-monotonic': ['Q3', 'The quorum epoch never decreases, even across a crash.'],
  'metadata-log-matching': [
    'Q4',
    'Metadata logs with the same offset and epoch are identical up to that offset.',
  ],
  'quorum-leader-completeness': [
    'Q5',
    'Every later quorum leader has every committed metadata record.',
  ],
  'metadata-agreement': ['Q6', 'All nodes apply the same metadata.'],
  'majority-commit': [
    'Q7',
    'A majority has the log up to the metadata high watermark, including an entry of the current epoch.',
  ],
  'metadata-watermark-monotonic': ['Q8', 'The metadata high watermark never decreases.'],
  'snapshot-matches-log': [
    'Q9',
    'The metadata log starts at a snapshot, which equals a replay of the committed records before it.',
  ],
  'committed-metadata-kept': [
    'Q10',
    'The metadata log is never truncated below its high watermark.',
  ],
  'safe-metadata-truncation': [
    'Q11',
    'Only uncommitted metadata is truncated, and a voter never retracts an acknowledgement.',
  ],
  'metadata-applied-in-order': [
    'Q12',
    'A broker applies a growing prefix of the committed metadata.',
  ],
  'deposed-controller-fenced': ['Q13', 'A deposed controller changes nothing.'],
  'one-broker-epoch': ['Q14', 'Each broker ID has one live broker epoch.'],
  'majority-election': [
    'Q15',
    'A quorum leader is elected by a majority of the voters in its log, identified by directory ID.',
  ],
  'safe-voter-changes': [
    'V1',
    'A leader adds or removes one voter at a time, after committing the previous change and an entry of its own epoch.',
  ],
  'voters-match-log': [
    'V2',
    'A node uses the latest voter set in its log, and a leader resigns once its removal is committed.',
  ],
  'source-records-durable': ['C1', 'Every source record with a stored offset is in Kafka.'],
  'source-offsets-monotonic': [
    'C2',
    'A source offset is stored after its record, and never decreases.',
  ],
  'exactly-once-source': [
    'C3',
    'An exactly-once source writes each record to Kafka once, without gaps.',
  ],
  'sink-receives-all': ['C4', 'A sink skips no records.'],
  'one-worker-per-task': ['C5', 'A task runs on one worker at a time.'],
  'configs-converge': [
    'C6',
    'All workers converge on the same connector configuration, and tasks are generated from it.',
  ],
  'task-status-correct': ['C7', 'The status of a task names the worker that runs it.'],
  'dead-letters-exact': [
    'C8',
    'The dead letter queue contains exactly the records that the sink rejected.',
  ],
  'config-read-your-writes': [
    'C9',
    'An accepted configuration can be read back, and a rejected one is never returned.',
  ],
  'task-isolation': ['C10', 'A task that fails or hangs does not stop other tasks.'],
  'cluster-recovers': [
    'L1',
    'After healing, there is one active controller, and every live broker is unfenced and up to date.',
  ],
  'partitions-recover': [
    'L2',
    'After healing, every partition has a leader and all live replicas are in the ISR.',
  ],
  'requests-complete': [
    'L3',
    'After healing, every request completes and a new send with acks=all succeeds.',
  ],
  'consumers-catch-up': ['L4', 'After healing, consumers reach the end of the log.'],
  'groups-and-tasks-run': ['L5', 'After healing, consumer groups and Connect tasks are running.'],
  'transactions-end': [
    'L6',
    'After healing, no transaction is open: the last stable offset equals the high watermark.',
  ],
  'reassignments-complete': ['L7', 'After healing, no reassignment is in progress.'],
  'cluster-goes-idle': ['L8', 'A cluster without client traffic becomes idle.'],
} as const satisfies Record<string, readonly [code: string, rule: string]>

export type Invariant = keyof typeof INVARIANTS

export type LivenessInvariant = {
  [Name in Invariant]: (typeof INVARIANTS)[Name][0] extends `L${number}` ? Name : never
}[Invariant]

const CODES = new Map<string, string>(
  Object.entries(INVARIANTS).map(([name, [code]]) => [name, code]),
)
const NAMES = new Map([...CODES].map(([name, code]) => [code, name]))

/** Returns other failures, such as `CRASH`, unchanged. */
export function invariantCode(name: string): string {
  return CODES.get(name) ?? name
}

export function invariantName(code: string): string {
  return NAMES.get(code) ?? code
}

/** Returns `name (code)`, for text that the reader has to match to a `verdict:` line. */
export function invariantLabel(name: string): string {
  return CODES.has(name) ? `${name} (${invariantCode(name)})` : name
}

/** The JSON fields that hold an invariant, a list of invariants or an object keyed by invariant. */
const INVARIANT_FIELDS: ReadonlySet<string> = new Set([
  'invariant',
  'invariants',
  'broken',
  'expected',
  'evaluated',
  'foundBy',
  'invariantsNeverEvaluated',
])

/** A replacer for `JSON.stringify` that writes invariants as codes. */
export function withInvariantCodes(field: string, value: unknown): unknown {
  return INVARIANT_FIELDS.has(field) ? translate(value, CODES) : value
}

/** A reviver for `JSON.parse` that turns codes into names. */
export function withInvariantNames(field: string, value: unknown): unknown {
  return INVARIANT_FIELDS.has(field) ? translate(value, NAMES) : value
}

function translate(value: unknown, table: ReadonlyMap<string, string>): unknown {
  if (typeof value === 'string') return table.get(value) ?? value
  if (Array.isArray(value)) return value.map((each) => translate(each, table))
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => [table.get(key) ?? key, each]),
  )
}
