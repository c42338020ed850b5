import type { LogState } from '../../../dashboard/model/index.ts'
import { ConfigError, KafketteError, messageOf, TimeoutError } from '../../../src/base/errors.ts'
import type { Admin, IsolationLevel, Producer } from '../../../src/client/index.ts'
import type { EventKind } from '../../../src/ports/events.ts'
import { apis } from '../../../src/wire/messages/index.ts'
import type { ApiName } from '../../../src/wire/request.ts'
import { checkConfigs, checkObject, checkText, invalid } from './checks.ts'
import {
  HARNESS,
  type LessonConnect,
  type LessonEvent,
  type LessonFault,
  type LessonHost,
  type LessonNode,
  type NodeAction,
} from './host.ts'
import { LessonClient, type RunningConsumer } from './lesson-client.ts'
import { LessonPicture } from './lesson-picture.ts'
import { list } from './phrases.ts'
import { encodeRecord, readPartitions, type LessonRecord, type NewRecord } from './records.ts'
import type { Configs } from './settings.ts'

const POLL_MS = 100
const WAIT_TIMEOUT_MS = 30_000
const MAX_TOPIC_LENGTH = 249
const MAX_WAIT_LENGTH = 400
const MAX_PARTITIONS = 12
const MAX_CLIENTS = 32
const ISOLATION_LEVELS = ['read_committed', 'read_uncommitted']
const API_NAMES = new Set(apis.map(({ name }) => name))
const CLIENT_NAME = /^[A-Za-z][\w.=-]{0,31}$/
/** The simulator's machines, and the client IDs of nodes and workers. */
const RESERVED_NAME = /^(harness$|[bcnw]\d+$|(broker|raft-client|connect|worker)-\d)/

export interface TopicOptions {
  /** 1 to 12. Default 1. */
  readonly partitions?: number
  /** The replication factor. Default 3. */
  readonly replicas?: number
  readonly configs?: Configs
}

/** The offsets of a replica's log. */
export type LogOffsets = Pick<LogState, 'start' | 'end' | 'highWatermark' | 'lastStable'>

export interface PartitionInfo {
  readonly topic: string
  readonly partition: number
  /** -1 if there is none. */
  readonly leader: number
  readonly leaderEpoch: number
  /** In ascending order. */
  readonly isr: readonly number[]
  /** Broker IDs, with the preferred leader first. */
  readonly replicas: readonly number[]
  /** The log of each replica whose broker is running, by broker ID. */
  readonly logs: ReadonlyMap<number, LogOffsets>
  /** The leader's log; null unless a running broker acts as the leader. */
  readonly log: LogOffsets | null
}

/** A partition with a running leader. */
export interface LedPartition extends PartitionInfo {
  readonly log: LogOffsets
}

type Probe<T> = () => Promise<T | null | undefined | false> | T | null | undefined | false

/**
 * A lesson's access to its cluster. When the student leaves or restarts the lesson, its processes
 * are killed, its faults end, and every further call throws.
 */
export class LessonEnvironment {
  readonly #host: LessonHost
  readonly #onWait: (what: string | null) => void
  readonly #clients = new Map<string, LessonClient>()
  readonly #picture = new LessonPicture()
  readonly #faults: LessonFault[] = []
  /** Rejects when the attempt ends, or when background work fails. */
  readonly #ended = Promise.withResolvers<never>()
  readonly #waits: { readonly what: string }[] = []
  #admin: Admin | null = null
  #isClosed = false

  /** @internal */
  constructor(host: LessonHost, onWait: (what: string | null) => void = () => undefined) {
    this.#host = host
    this.#onWait = onWait
    this.#ended.promise.catch(() => undefined)
    host.amendFrame = (frame) => {
      const clients = [...this.#clients.values()].filter(({ name }) => name !== HARNESS)
      return this.#picture.amend(host.counter.amend(frame), clients)
    }
  }

  /**
   * Lets the lessons that need Node reach the fixture. Throws once the attempt has ended.
   * @internal
   */
  get host(): LessonHost {
    if (this.#isClosed) throw lessonEnded()
    return this.#host
  }

  /** The lesson's own admin client, whose requests the picture omits. */
  get admin(): Admin {
    const harness = this.#process(HARNESS)
    return (this.#admin ??= harness.admin())
  }

  /** Needs `cluster: { connectWorkers: 2 }` in the lesson's definition. */
  get connect(): LessonConnect {
    return this.host.connect
  }

  /** Returns the running process with this name, or starts it. A lesson can use 32 names. */
  client(name: string): LessonClient {
    if (typeof name !== 'string' || !CLIENT_NAME.test(name)) {
      throw invalid("A client's name", 'a letter and up to 31 letters, digits or _.=-', name)
    }
    if (RESERVED_NAME.test(name)) throw new ConfigError(`The client name "${name}" is reserved`)
    const names = new Set([...this.#clients.keys(), HARNESS, name])
    if (names.size - 1 > MAX_CLIENTS) {
      throw new ConfigError(`A lesson can have at most ${MAX_CLIENTS} clients`)
    }
    return this.#process(name)
  }

  /**
   * Creates a topic, and returns partition 0 once it has a leader. The leaders are spread evenly. A
   * broker that is the active controller comes last among the replicas of partition 0, so a lesson
   * can kill either of the first two without a controller election.
   */
  async createTopic(name: string, options: TopicOptions = {}): Promise<LedPartition> {
    checkText('The name of a topic', name, MAX_TOPIC_LENGTH)
    checkObject(`Topic ${name}`, options, ['partitions', 'replicas', 'configs'])
    const brokers = (await this.nodes())
      .filter(({ isBroker }) => isBroker)
      .sort((a, b) => Number(a.isActiveController) - Number(b.isActiveController) || a.id - b.id)
      .map(({ id }) => id)
    const { partitions = 1, replicas = brokers.length, configs = {} } = options
    checkConfigs(`Topic ${name}: configs`, configs)
    checkCount(`Topic ${name}: partitions`, partitions, MAX_PARTITIONS)
    checkCount(`Topic ${name}: replicas`, replicas, brokers.length)
    const assignments = Array.from({ length: partitions }, (_, partition) => {
      const first = partition % brokers.length
      return [...brokers.slice(first), ...brokers.slice(0, first)].slice(0, replicas)
    })
    await this.during(`topic ${name} to be created`, async () => {
      // The fixture's reset keeps a topic to which one of the student's own consumers subscribes.
      if ((await this.partitions(name)).length > 0) {
        await this.admin.deleteTopics([name], { ifExists: true })
      }
      await this.admin.createTopics([{ name, assignments, configs }])
    })
    await this.until(`the replicas of ${name} to start`, async () => {
      const found = await this.partitions(name)
      return found.length === partitions && found.every(({ log }) => log !== null)
    })
    return this.partition(name)
  }

  /** Sends the records at once, and waits until the producer reports success for all of them. */
  async send(producer: Producer, topic: string, records: readonly NewRecord[]): Promise<void> {
    if (!Array.isArray(records)) throw invalid(`The records for ${topic}`, 'an array', records)
    const { length } = await this.#existingPartitions(topic)
    const encoded = records.map((record: NewRecord) => encodeRecord(topic, length, record))
    await this.during(`the records for ${topic} to be acknowledged`, () =>
      Promise.all(encoded.map((record) => producer.send(record))),
    )
  }

  /** Returns null on success, and otherwise the error's code, such as `NOT_ENOUGH_REPLICAS`. */
  async trySend(producer: Producer, topic: string, record: NewRecord): Promise<string | null> {
    const encoded = encodeRecord(topic, (await this.#existingPartitions(topic)).length, record)
    return this.during('the response', async () => {
      try {
        await producer.send(encoded)
        return null
      } catch (error) {
        return error instanceof KafketteError ? error.code : messageOf(error)
      }
    })
  }

  /**
   * Reads the topic from start to end with a new consumer, and sorts by partition and offset. Every
   * partition needs a leader. The picture shows the records in the consumer `reader`, unless
   * `isShown` is false.
   */
  read(
    topic: string,
    isolation: IsolationLevel = 'read_committed',
    options: { readonly isShown?: boolean } = {},
  ): Promise<readonly LessonRecord[]> {
    return this.during(`a consumer to read ${topic}`, async () => {
      checkObject(`The read of ${topic}`, options, ['isShown'])
      const partitions = await this.#existingPartitions(topic)
      const harness = this.#process(HARNESS)
      const configs = { 'isolation.level': isolation, 'auto.offset.reset': 'earliest' }
      const consumer = harness.consumer(configs)
      try {
        const records = await readPartitions(consumer, partitions)
        if (options.isShown !== false) this.#picture.showRead(topic, isolation, records)
        return records
      } finally {
        void harness.release(consumer)
      }
    })
  }

  /** Adds the consumer of a later `read` to the picture now, so that a question can refer to it. */
  showReader(topic: string, isolation: IsolationLevel = 'read_committed'): void {
    checkText('The name of a topic', topic, MAX_TOPIC_LENGTH)
    if (!ISOLATION_LEVELS.includes(isolation)) {
      throw invalid('The isolation level', ISOLATION_LEVELS.join(' or '), isolation)
    }
    this.#picture.showRead(topic, isolation)
  }

  /**
   * Shows the duplicates that a source connector writes to the topic. Call it before the connector
   * starts, and only if the source's records all differ: two with the same key and value count as
   * copies. Records in transactions are not counted.
   */
  followConnector(connector: string, topic: string): void {
    checkText('The name of a connector', connector, MAX_TOPIC_LENGTH)
    checkText('The name of a topic', topic, MAX_TOPIC_LENGTH)
    this.host.counter.followConnector(connector, topic)
  }

  /** The brokers and controllers. */
  async nodes(): Promise<readonly LessonNode[]> {
    return (await this.host.state()).nodes
  }

  /** Waits until a running node is the active controller, and returns the node. */
  activeController(): Promise<LessonNode> {
    return this.until('an active controller', async () =>
      (await this.nodes()).find((node) => node.isActiveController && node.process === 'running'),
    )
  }

  /** The topic's partitions in order; none if it does not exist. */
  async partitions(topic: string): Promise<readonly PartitionInfo[]> {
    const state = await this.host.state()
    return state.partitions
      .filter((each) => each.topic === topic)
      .sort((a, b) => a.partition - b.partition)
      .map(({ partition, leader, leaderEpoch, isr, replicas }): PartitionInfo => {
        const logs = new Map<number, LogState>()
        for (const { broker, down, log } of replicas) {
          if (down === undefined && log !== null) logs.set(broker, log)
        }
        const log = logs.get(leader)
        return {
          topic,
          partition,
          leader,
          leaderEpoch,
          isr: isr.toSorted((a, b) => a - b),
          replicas: replicas.map(({ broker }) => broker),
          logs,
          log: log?.isLeader === true ? log : null,
        }
      })
  }

  /** Waits until partition 0 has a running leader and meets the condition. */
  partition(
    topic: string,
    what = `${topic}-0 to have a leader`,
    isMet: (partition: LedPartition) => boolean = () => true,
  ): Promise<LedPartition> {
    return this.until(what, async () => {
      const [found] = await this.#existingPartitions(topic)
      if (found === undefined || found.log === null) return null
      const partition = { ...found, log: found.log }
      return isMet(partition) && partition
    })
  }

  /** Waits until every running replica of partition 0 is in the ISR and has all records. */
  replicated(topic: string): Promise<LedPartition> {
    return this.partition(topic, 'the followers to catch up', ({ log, logs, isr }) =>
      [...logs].every(([id, own]) => isr.includes(id) && own.highWatermark === log.end),
    )
  }

  /** Waits until the consumer has an assignment, and has polled all that it can read from it. */
  async caughtUp({ consumer }: RunningConsumer): Promise<void> {
    await this.until('the consumer to catch up', async () => {
      const assigned = consumer.assignment()
      if (assigned.length === 0 || consumer.hasUndeliveredRecords) return false

      const isCommitted = consumer.config.string('isolation.level') === 'read_committed'
      const positions = assigned.map((each) => consumer.knownPosition(each) ?? -1)
      for (const [index, { topic, partition }] of assigned.entries()) {
        const log = (await this.partitions(topic))[partition]?.log
        const end = (isCommitted ? log?.lastStable : log?.highWatermark) ?? Infinity
        if ((positions[index] ?? -1) < end) return false
      }
      return true
    })
  }

  /** The latest events of this kind since the lesson began, oldest first. */
  events<Kind extends EventKind>(kind: Kind): readonly LessonEvent<Kind>[] {
    return this.host.events(kind)
  }

  /** Crashes a broker or controller. */
  kill(node: number): Promise<void> {
    return this.#control(node, 'kill')
  }

  /** Shuts a node down in a controlled way, which first moves its leaderships. */
  stop(node: number): Promise<void> {
    return this.#control(node, 'stop')
  }

  /** Starts a node with its old data, and waits until it is ready. */
  start(node: number): Promise<void> {
    return this.#control(node, 'start')
  }

  /** Freezes a node, like a long garbage collection. Its connections stay open. */
  pause(node: number): Promise<void> {
    return this.#control(node, 'pause')
  }

  resume(node: number): Promise<void> {
    return this.#control(node, 'resume')
  }

  /** Partitions the network between a node and its peers, which are node IDs or client names. */
  cut(node: number, peers: readonly (number | string)[], label?: string): LessonFault {
    if (!Array.isArray(peers)) throw invalid('The peers of a cut', 'an array', peers)
    const names = peers.map((peer: number | string) =>
      typeof peer === 'number' ? `node ${peer}` : this.#knownClient(peer),
    )
    const text = label ?? `Node ${node} is cut off from ${list(names)}`
    return this.#keep(this.host.cut(node, peers, text))
  }

  /** Stops replication from the leader of partition 0 to its in-sync followers. */
  async stallFollowers(topic: string, label = 'The followers stall'): Promise<LessonFault> {
    const { leader, isr } = await this.partition(topic)
    const followers = isr.filter((broker) => broker !== leader)
    const fault = this.#keep(this.host.stallFollowers(leader, followers, label))
    // A Fetch that arrived before the fault would still return new records. A follower that has
    // left the ISR meanwhile may never send another.
    await this.partition(topic, 'the followers to stall', (now) => fault.hits >= now.isr.length - 1)
    return fault
  }

  /** A broker handles the client's next request of this API, but the connection then breaks. */
  loseResponse(client: string, api: ApiName = 'Produce', label?: string): LessonFault {
    if (!API_NAMES.has(api)) throw invalid('The API', 'a name such as Produce or OffsetCommit', api)
    const text = label ?? `One ${api} response to ${client} is lost`
    return this.#keep(this.host.loseResponse(this.#knownClient(client), api, text))
  }

  /** Rolls the active segments of the compacted topics, and compacts them now. */
  compact(): Promise<void> {
    return this.during('the compaction', () => this.host.compact())
  }

  /** Pauses so that the student can follow, and announces the action's next step in the feed. */
  async step(text: string): Promise<void> {
    checkText('The text of a step', text, 200)
    await this.sleep(this.host.stepMs)
    this.host.note(text)
  }

  /** Monotonic milliseconds on the cluster's clock. Only differences are meaningful. */
  nowMs(): number {
    return this.host.clock.monoMs()
  }

  /** Waits on the cluster's clock, which is simulated in a page. */
  async sleep(ms: number): Promise<void> {
    if (!(ms >= 0)) throw invalid('The duration of sleep', 'a number of milliseconds', ms)
    await new Promise<void>((resolve) => this.host.clock.after(ms, 'lesson.sleep', resolve))
    if (this.#isClosed) throw lessonEnded()
  }

  /**
   * Polls until `probe` returns something other than null, undefined and false. `what` completes
   * "Waiting for". Rejects with `TimeoutError` after `timeoutMs`, by default 30 s.
   */
  until<T>(what: string, probe: Probe<T>, timeoutMs: number = WAIT_TIMEOUT_MS): Promise<T> {
    return this.during(what, async () => {
      const deadlineMs = this.nowMs() + timeoutMs
      for (;;) {
        const seen = await probe()
        if (seen !== null && seen !== undefined && seen !== false) return seen
        if (this.nowMs() >= deadlineMs) throw timedOut(timeoutMs)
        await this.sleep(POLL_MS)
      }
    })
  }

  /** Runs `operation`, and meanwhile shows "Waiting for" and `what`. */
  async during<T>(what: string, operation: () => Promise<T>): Promise<T> {
    checkText('The description of a wait', what, MAX_WAIT_LENGTH)
    const wait = { what }
    this.#waits.push(wait)
    this.#onWait(what)
    try {
      const result = await operation()
      this.#onWait(this.#waits.findLast((each) => each !== wait)?.what ?? null)
      return result
    } finally {
      // After an error, the panel keeps the description for its message.
      this.#waits.splice(this.#waits.indexOf(wait), 1)
    }
  }

  /**
   * Runs a preparation or an action. It starts in an event of the host's clock, so that a simulation
   * lets its promises settle. Also rejects on a timeout, a failed background loop and `close`.
   * @internal
   */
  async run<T>(work: () => Promise<T>, timeoutMs: number): Promise<T> {
    const { clock, counter } = this.host
    counter.incidents.clear()
    this.#picture.emptyReaders()

    const { promise: timeout, reject } = Promise.withResolvers<never>()
    const timer = clock.after(timeoutMs, 'lesson.timeout', () => reject(timedOut(timeoutMs)))
    try {
      return await Promise.race([this.#ended.promise, timeout, this.sleep(0).then(work)])
    } finally {
      clock.cancel(timer)
    }
  }

  /**
   * Kills the lesson's processes and ends its faults. Nodes and workers stay as they are.
   * @internal
   */
  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#ended.reject(lessonEnded())
    for (const client of this.#clients.values()) client.kill()
    for (const fault of this.#faults) fault.remove()
  }

  #process(name: string): LessonClient {
    const { host } = this
    const known = this.#clients.get(name)
    if (known?.isRunning === true) return known
    const client = new LessonClient(name, host.startProcess(name), this.#ended.reject, host.counter)
    this.#clients.set(name, client)
    return client
  }

  #knownClient(name: string): string {
    const names = [...this.#clients.keys()].filter((each) => each !== HARNESS)
    if (names.includes(name)) return name
    throw invalid("A fault's client", `one that the lesson has started (${list(names)})`, name)
  }

  async #existingPartitions(topic: string): Promise<readonly PartitionInfo[]> {
    const partitions = await this.partitions(topic)
    if (partitions.length > 0) return partitions
    throw new KafketteError('NO_TOPIC', `Topic ${topic} does not exist`)
  }

  async #control(node: number, action: NodeAction): Promise<void> {
    const ids = (await this.nodes()).map(({ id }) => id)
    if (!ids.includes(node)) throw invalid(`The node to ${action}`, `one of ${list(ids)}`, node)
    await this.during(`node ${node} to ${action === 'kill' ? 'exit' : action}`, () =>
      this.host.controlNode(node, action),
    )
  }

  #keep(fault: LessonFault): LessonFault {
    this.#faults.push(fault)
    return fault
  }
}

function checkCount(what: string, value: number, max: number): void {
  if (Number.isInteger(value) && value >= 1 && value <= max) return
  throw invalid(what, `an integer from 1 to ${max}`, value)
}

function lessonEnded(): Error {
  return new KafketteError('LESSON_ENDED', 'The lesson has ended')
}

function timedOut(timeoutMs: number): Error {
  return new TimeoutError(`Timed out after ${timeoutMs / 1000} s`)
}
