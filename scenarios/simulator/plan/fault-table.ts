import * as v from 'valibot'
import { boolean, number, oneOf, string } from '../../../src/base/value-schema.ts'

/** A fault, and how each runner offers it. */
export interface FaultRow {
  readonly effect: string
  /** The closest equivalent in the test fixture, as Markdown. */
  readonly fixture?: string
  /** Whether scenario files have it under the same name, or else their equivalent as Markdown. */
  readonly scenario?: true | string
  /** The kinds of `kafkette chaos --faults` that inject it. Its name is an alias for them. */
  readonly chaos?: readonly string[]
}

/** A fault that plans have. */
export interface FaultDefinition extends FaultRow {
  /** The name that users see, if it differs from the kind that schedules and traces store. */
  readonly name?: string
  /**
   * What a plan needs to inject it. `kafkette` means hooks in a node's file I/O, which would require
   * root with Apache Kafka. By default it needs the brokers' processes, of either implementation.
   */
  readonly needs?: 'simulator' | 'kafkette' | 'client'
  /** `one-node` excludes the target `all`. A `machine` is a node or a client. */
  readonly targets: 'node' | 'one-node' | 'machine' | 'client' | 'topic'
  /** Whether the fault can be undone at `untilMs`. */
  readonly lasts?: true
  readonly params?: v.ObjectEntries
}

export const FAULT_DEFAULTS = { stallMs: 300, index: 2 } as const

const required = <Schema extends v.GenericSchema>(schema: Schema, description: string) =>
  v.pipe(schema, v.description(description))
const optional = <Schema extends v.GenericSchema>(schema: Schema, description: string) =>
  required(v.optional(schema), description)

const afterOperations = optional(number, 'wait for this many more disk operations first')
const factor = optional(number, 'the slowdown (default 50; 5 with real processes)')
const peers = optional(string, 'the other end of the connections')
const topic = optional(string, 'the topic (default: the target)')
const onlyTopic = optional(string, 'affect only this topic')
const ms = required(number, 'the offset, which may be negative')

/**
 * The faults of plans, keyed by its stored kind. Seeds sample the kinds in this order, so reordering the
 * table changes the plan of every seed.
 */
export const FAULT_TABLE = {
  crash: {
    name: 'kill',
    effect: 'Kills the process. The page cache survives.',
    fixture: '`k.broker(id).kill()`',
    scenario: true,
    chaos: ['leader-loss', 'coordinator-loss', 'worker-kill'],
    targets: 'node',
    lasts: true,
    params: { isSilent: optional(boolean, 'peers get no connection reset'), afterOperations },
  },
  'power-cut': {
    effect: 'Kills the machine. Unsynced writes may be lost or torn.',
    fixture: 'none; `k.diskFault({ torn: true })` tears only the last batch of a log',
    scenario: '`kill` with `unreplicated: true`',
    targets: 'one-node',
    lasts: true,
    params: {
      tear: optional(oneOf(['ordered', 'any']), 'whether the surviving writes are a prefix'),
      afterOperations,
    },
  },
  'power-cut-all': {
    effect: 'Cuts the power of every node. They restart in random order.',
    needs: 'simulator',
    targets: 'node',
    lasts: true,
    params: { spreadMs: optional(number, 'the restarts are spread over this time (default 1000)') },
  },
  pause: {
    effect: 'Suspends the process, like SIGSTOP. Its clock keeps running.',
    fixture: '`k.broker(id).pause()`',
    scenario: true,
    chaos: ['worker-pause'],
    targets: 'node',
    lasts: true,
  },
  shutdown: {
    name: 'stop',
    effect: 'Performs a controlled shutdown.',
    fixture: '`k.broker(id).stop()`',
    scenario: true,
    chaos: ['app-stop', 'worker-stop'],
    targets: 'one-node',
    lasts: true,
  },
  'slow-node': { effect: 'Slows down the CPU.', targets: 'node', lasts: true, params: { factor } },
  'wipe-disk': {
    effect: 'Kills the node and erases its disk.',
    targets: 'one-node',
    lasts: true,
    params: { isWithinBudget: optional(boolean, 'the other voters have all metadata') },
  },
  'stale-disk': {
    effect: 'Kills the node and restores its disk from a backup.',
    needs: 'simulator',
    targets: 'one-node',
    lasts: true,
    params: { ageMs: optional(number, 'the age of the backup (default 1000)') },
  },
  'bit-flip': {
    name: 'corrupt',
    effect: 'Flips one bit in a log segment.',
    fixture: '`k.diskFault({ corrupt: true })`, on reads only',
    scenario: true,
    targets: 'node',
    params: {
      where: optional(oneOf(['closed', 'tail', 'any']), 'the segment; `tail` is the active one'),
      topic: onlyTopic,
      partition: optional(number, 'affect only this partition'),
      isOverBudget: optional(boolean, 'corrupt even the last intact in-sync replica'),
    },
  },
  'lose-write': {
    effect: 'The next append reports success but is lost.',
    needs: 'simulator',
    targets: 'node',
  },
  'misdirect-write': {
    effect: 'The next append goes to the wrong position.',
    needs: 'simulator',
    targets: 'node',
  },
  'read-error': {
    name: 'failing-read',
    effect: 'The next read fails with EIO.',
    fixture: "`k.diskFault({ fails: 'read' })`, until removed",
    needs: 'simulator',
    scenario: true,
    targets: 'node',
  },
  'write-error': {
    name: 'failing-write',
    effect: 'The next append fails with EIO.',
    fixture: "`k.diskFault({ fails: 'write' })`, until removed",
    needs: 'simulator',
    scenario: true,
    targets: 'node',
  },
  'fsync-error': {
    name: 'failing-sync',
    effect: 'The next fsync fails with EIO. Later ones succeed.',
    fixture: "`k.diskFault({ fails: 'sync' })`, until removed",
    needs: 'kafkette',
    scenario: true,
    targets: 'node',
  },
  'lying-fsync': {
    effect: 'Every fsync reports success without making anything durable.',
    needs: 'simulator',
    targets: 'node',
    lasts: true,
  },
  'disk-full': {
    effect: 'The disk runs out of space.',
    fixture: '`k.diskFault({ full: true })`',
    needs: 'kafkette',
    scenario: true,
    targets: 'node',
    lasts: true,
    params: { freeBytes: optional(number, 'the space that remains (default 1024)') },
  },
  'slow-disk': {
    name: 'disk-delay',
    effect: 'Delays every fsync.',
    fixture: '`k.diskFault({ delayMs })`',
    needs: 'kafkette',
    scenario: true,
    targets: 'node',
    lasts: true,
    params: { stallMs: optional(number, `the delay (default ${FAULT_DEFAULTS.stallMs})`) },
  },
  'log-dir-failure': {
    effect: 'One log directory fails. Once repaired, it is used after the next restart.',
    fixture: "`k.diskFault({ fails: 'write', directory })`",
    scenario: true,
    targets: 'node',
    lasts: true,
    params: {
      index: optional(number, `its position in \`log.dirs\` (default ${FAULT_DEFAULTS.index})`),
    },
  },
  'corrupt-index': {
    effect: "Kills the node and corrupts one partition's indexes, snapshots and epoch checkpoint.",
    targets: 'one-node',
    lasts: true,
    params: {
      how: optional(oneOf(['delete', 'garble']), 'chosen at random for each file by default'),
      topic: onlyTopic,
    },
  },
  latency: { effect: 'Slows down all links.', targets: 'machine', lasts: true, params: { factor } },
  cut: {
    effect: 'Partitions the network between the target and its peers.',
    fixture: '`k.cut({ between })`, `k.cut({ from, to })`',
    scenario: true,
    chaos: ['network-partition'],
    targets: 'machine',
    lasts: true,
    params: { direction: optional(oneOf(['out', 'in', 'both']), 'default `both`'), peers },
  },
  reset: { effect: 'Resets the open connections.', targets: 'machine', params: { peers } },
  'lose-responses': {
    name: 'lost-response',
    effect: 'Drops the responses on open connections and resets them.',
    fixture: '`k.fault(faults.lostResponse(api))`, for one API',
    scenario: true,
    chaos: ['lost-response'],
    targets: 'node',
    params: { peers },
  },
  hold: {
    effect: 'Holds back the data on open connections. New connections work.',
    targets: 'machine',
    lasts: true,
    params: { peers },
  },
  clog: {
    effect: 'Cuts off several machines one by one and reconnects them in a different order.',
    targets: 'machine',
    lasts: true,
    params: {
      count: optional(number, 'how many of the targets'),
      everyMs: optional(number, 'the interval between them (default 200)'),
    },
  },
  'clock-skew': {
    effect: 'Shifts the wall clock temporarily.',
    fixture: '`k.clock.skew(id, duration)`',
    needs: 'simulator',
    scenario: true,
    targets: 'machine',
    lasts: true,
    params: { ms },
  },
  'clock-jump': {
    effect: 'Shifts the wall clock permanently.',
    needs: 'simulator',
    targets: 'machine',
    params: { ms },
  },
  'clock-drift': {
    effect: 'Changes the rate of the clock.',
    needs: 'simulator',
    targets: 'machine',
    lasts: true,
    params: { permille: required(number, 'the rate, where 1000 is normal') },
  },
  'elect-preferred': {
    effect: 'Runs a preferred leader election for all partitions.',
    needs: 'client',
    targets: 'topic',
    params: { topic: optional(string, 'ignored') },
  },
  'create-partitions': {
    effect: 'Adds partitions to a topic.',
    needs: 'client',
    targets: 'topic',
    params: { topic, count: required(number, 'the new total') },
  },
  'recreate-topic': {
    effect: 'Deletes a topic and creates it again.',
    needs: 'client',
    targets: 'topic',
    params: { topic },
  },
  'reassign-topic': {
    effect: 'Reassigns all partitions of a topic.',
    needs: 'client',
    targets: 'topic',
    params: { topic, replicas: required(string, 'broker IDs, such as `"3 4 5"`') },
  },
  'alter-topic': {
    effect: 'Changes one topic configuration.',
    needs: 'client',
    targets: 'topic',
    params: { topic, name: required(string, 'its name'), value: required(string, 'its new value') },
  },
  'client-crash': {
    name: 'client-kill',
    effect: 'Kills a client.',
    needs: 'client',
    scenario: "`kill` with `target: 'app'`",
    chaos: ['app-kill'],
    targets: 'client',
    lasts: true,
  },
  'client-pause': {
    effect: 'Suspends a client.',
    needs: 'client',
    scenario: "`pause` with `target: 'app'`",
    chaos: ['app-pause'],
    targets: 'client',
    lasts: true,
  },
} as const satisfies Record<string, FaultDefinition>

/** The faults that act on an application's requests or input, which plans do not have. */
export const APPLICATION_FAULTS: Readonly<Record<string, FaultRow>> = {
  'lost-request': {
    effect: 'Closes the connection of one request before the broker processes it.',
    fixture: '`k.fault({ api, disconnect: true })`',
    scenario: true,
  },
  delay: {
    effect: 'Holds one request or its response.',
    fixture: '`k.fault({ api, delayMs })`',
    scenario: true,
  },
  rebalance: {
    effect: "Removes the application's consumers from their groups.",
    scenario: true,
    chaos: ['rebalance'],
  },
  'restart-task': {
    effect: 'Restarts a Connect task through the REST API.',
    scenario: true,
    chaos: ['task-restart'],
  },
  'aborted-input': {
    effect: 'Writes an input record in a transaction that is aborted.',
    scenario: true,
    chaos: ['aborted-input'],
  },
  'duplicate-input': {
    effect: 'Writes input records a second time.',
    scenario: true,
    chaos: ['duplicate-input'],
  },
  backlog: {
    effect: 'Lets thousands of input records accumulate.',
    scenario: true,
    chaos: ['backlog'],
  },
  'transactional-input': {
    effect: 'Writes input in the interleaved transactions of several producers.',
    scenario: true,
    chaos: ['committed-input'],
  },
  'compressed-input': {
    effect: 'Writes input in compressed batches.',
    scenario: true,
    chaos: ['compressed-input'],
  },
  compaction: {
    effect: 'Leaves gaps and empty batches in unread input.',
    scenario: true,
    chaos: ['compaction'],
  },
  retention: {
    effect: 'Moves the log start offsets past the committed offsets.',
    scenario: true,
    chaos: ['retention'],
  },
  'new-partition': {
    effect: 'Adds an input partition, and provokes a metadata refresh.',
    scenario: true,
    chaos: ['new-partition'],
  },
  'idle-reset': {
    effect: 'Resets idle connections at their next request.',
    scenario: true,
    chaos: ['idle-reset'],
  },
  'idle-drop': {
    effect: "Discards the requests on a producer's idle connection.",
    scenario: true,
    chaos: ['idle-drop'],
  },
  reauthentication: {
    effect: 'Lets SASL sessions expire.',
    scenario: true,
    chaos: ['reauthentication'],
  },
  'interrupted-recovery': {
    effect: 'Aims a second fault at the requests with which a client recovers.',
    scenario: true,
    chaos: ['interrupted-recovery'],
  },
  'rejected-write': {
    effect: 'Rejects single Produce requests, which later ones can overtake.',
    scenario: true,
  },
  error: {
    effect: "Rejects the application's requests with an error code.",
    fixture: '`k.fault({ api, error })`',
    scenario: true,
    chaos: ['retriable-error', 'fatal-error', 'outage'],
  },
  'slow-brokers': {
    effect: 'Delays the responses to Produce, Fetch and commits.',
    fixture: '`k.fault({ api, delayMs })`',
    scenario: true,
    chaos: ['slow-brokers'],
  },
  'min-isr': {
    effect: 'Leaves the output topics with fewer in-sync replicas than they require.',
    scenario: true,
    chaos: ['min-isr'],
  },
  'registry-outage': {
    effect: 'Restarts the application while the schema registry is unavailable.',
    fixture: '`k.registry.fault({ error: 503 })`',
    scenario: true,
    chaos: ['registry-outage'],
  },
  'rolling-restart': {
    effect: 'Restarts each broker, or each instance of the application, in turn.',
    scenario: true,
    chaos: ['broker-restart', 'app-restart'],
  },
  'scale-out': { effect: 'Starts another instance.', scenario: true, chaos: ['scale'] },
  'scale-in': { effect: 'Sends SIGTERM to the added instance.', scenario: true },
  'kill-if-ahead': {
    effect: 'Kills the application if it commits or accepts a record before its output is stored.',
    scenario: true,
  },
  dependency: {
    effect: 'Refuses, resets or delays the connections to a database or an API.',
    scenario: true,
    chaos: ['dependency', 'http-error'],
  },
}
