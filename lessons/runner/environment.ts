import type { Message } from 'kafkajs'
import type { Cluster } from '../../fixture/index.ts'
import type { ClusterSource } from '../../fixture/internal.ts'
import type { LogState, PartitionState } from '../../observer/model/frame.ts'
import type { MirrorState } from '../../observer/model/mirror-state.ts'
import type { WindowRun } from '../../observer/model/windows-state.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { AppClient } from '../../launch/app-client.ts'
import { until } from '../../src/real/until.ts'

const POLL_MS = 50

export interface LedPartition extends PartitionState {
  /** The leader's log. */
  readonly log: LogState
}

interface Stoppable {
  stop(): Promise<void>
}

interface TopicShape {
  readonly partitions?: number
  readonly configs?: Readonly<Record<string, string>>
}

/**
 * One attempt's access to the cluster. After `close`, its clients are dead and every further access
 * throws, so an abandoned lesson cannot disturb the next one.
 */
export class LessonEnvironment {
  /** Supplies the Mirroring view, if the lesson has a second cluster. */
  mirror: { state(): MirrorState } | null = null
  /** Supplies the Windows view, oldest run first. */
  readonly windowRuns: { state(): WindowRun }[] = []
  readonly #k: Cluster
  readonly #source: ClusterSource
  readonly #onWait: (what: string | null) => void
  readonly #abort = new AbortController()
  readonly #clients: AppClient[] = []
  readonly #changes: Promise<unknown>[] = []
  readonly #owned: Promise<Stoppable>[] = []

  constructor(k: Cluster, source: ClusterSource, onWait: (what: string | null) => void) {
    this.#k = k
    this.#source = source
    this.#onWait = onWait
  }

  /** Lessons must not keep this value across an `await`. */
  get k(): Cluster {
    this.signal.throwIfAborted()
    return this.#k
  }

  get signal(): AbortSignal {
    return this.#abort.signal
  }

  client(clientId: string, cluster: Cluster = this.#k): AppClient {
    this.signal.throwIfAborted()
    const client = new AppClient(cluster, clientId)
    this.#clients.push(client)
    return client
  }

  /** Registers a request that creates something, so that the cleanup can wait for it. */
  change<T>(request: Promise<T>): Promise<T> {
    this.#changes.push(request)
    return request
  }

  /** Starts something that `close` stops, such as a second cluster. */
  own<T extends Stoppable>(what: string, start: () => Promise<T>): Promise<T> {
    this.signal.throwIfAborted()
    const started = start()
    this.#owned.push(started)
    return this.during(`${what} to start`, () => started)
  }

  async changesSettled(): Promise<void> {
    await Promise.allSettled(this.#changes)
  }

  /** Every partition has three replicas. Broker 1 leads partition 0, broker 2 partition 1. */
  async createTopic(name: string, { partitions = 1, configs }: TopicShape = {}): Promise<void> {
    const assignments = Array.from({ length: partitions }, (_, partition) =>
      [0, 1, 2].map((replica) => ((partition + replica) % 3) + 1),
    )
    // A reset keeps a topic to which one of the viewer's own consumers subscribes.
    await this.change(this.k.admin.deleteTopics([name], { ifExists: true }))
    await this.change(this.k.admin.createTopics([{ name, assignments, configs }]))
    await this.partition(name)
  }

  /** Produces with acks=all. A new producer knows the current leaders and partitions. */
  async produce(topic: string, records: readonly (string | Message)[]): Promise<void> {
    const messages = records.map((record) =>
      typeof record === 'string' ? { value: record } : record,
    )
    await this.during(`the records for ${topic} to be acknowledged`, async () => {
      const producer = await this.client('shop').producer()
      await producer.send({ topic, messages })
      await producer.disconnect()
    })
  }

  /** Polls until `probe` returns neither null nor false. The runner's timeout ends the wait. */
  until<T>(what: string, probe: () => Promise<T | null | false> | T | null | false): Promise<T> {
    return this.during(what, () =>
      until({ what, timeoutMs: Infinity, everyMs: POLL_MS, signal: this.signal }, probe),
    )
  }

  /** Waits until partition 0 has a running leader and meets the condition. */
  partition(
    topic: string,
    what = `${topic}-0 to have a leader`,
    isMet: (partition: LedPartition) => boolean = () => true,
  ): Promise<LedPartition> {
    return this.until(what, async () => {
      const { partitions } = await this.#source.frame()
      const found = partitions.find(({ id }) => id === `${topic}-0`)
      const log = found?.replicas.find(({ broker }) => broker === found.leader)?.log
      if (found === undefined) await this.#requireTopic(topic)
      if (found === undefined || log?.isLeader !== true) return null
      const partition = { ...found, log }
      return this.k.broker(found.leader).isResponsive && isMet(partition) && partition
    })
  }

  /** Waits until the group has committed the high watermark of partition 0, and returns it. */
  async caughtUp(group: string, topic: string): Promise<number> {
    const { highWatermark } = (await this.partition(topic)).log
    return this.until(`group ${group} to commit offset ${highWatermark}`, async () => {
      const committed = (await this.k.admin.groups.offsets(group)).get(`${topic}-0`)?.offset ?? 0
      return committed >= highWatermark && committed
    })
  }

  /** Runs `operation`, and shows what the lesson is waiting for meanwhile. */
  async during<T>(what: string, operation: () => Promise<T>): Promise<T> {
    this.#onWait(what)
    const result = await operation()
    this.#onWait(null)
    return result
  }

  close(): void {
    this.#abort.abort(new KafketteError('LESSON_ENDED', 'The lesson has ended'))
    for (const client of this.#clients) client.kill()
    void this.change(this.#stopOwned())
  }

  /** In reverse order, because a later one may use an earlier one. Never rejects. */
  async #stopOwned(): Promise<void> {
    for (const started of this.#owned.splice(0).reverse()) {
      await started.then((each) => each.stop()).catch(() => undefined)
    }
  }

  async #requireTopic(topic: string): Promise<void> {
    if ((await this.k.admin.listTopics()).some(({ name }) => name === topic)) return
    throw new KafketteError('NO_TOPIC', `Topic ${topic} does not exist any more`)
  }
}
