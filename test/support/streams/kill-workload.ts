import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { createClient, type Client } from '../../../src/client/index.ts'
import { sleep } from '../../../src/real/system-timers.ts'
import {
  KafkaStreams,
  Serdes,
  StreamsBuilder,
  type KStream,
  type ProcessingGuarantee,
  type Topology,
} from '../../../platform/streams/index.ts'

const PARTITIONS = 4
const WORDS = 50
const LINES_PER_BATCH = 20
const WORDS_PER_LINE = 3
const POLL_MS = 10
const STEP_TIMEOUT_MS = 90_000

export interface KillWorkloadOptions {
  readonly bootstrapServers: string
  /** Kills a broker, and resolves once it runs again. `round` counts from 0. */
  readonly killBroker: (round: number) => Promise<void>
  /** Default: `exactly_once_v2`. With `at_least_once`, counts may be too high but never too low. */
  readonly processingGuarantee?: ProcessingGuarantee
  /** For all topics. Default: 3. */
  readonly replicationFactor?: number
  /** At least the broker's `group.min.session.timeout.ms`. Default: 1000. */
  readonly sessionTimeoutMs?: number
  /** How often to repeat the faults. Default: 1. */
  readonly rounds?: number
  /** With 0, every intermediate count is checked too. Default: 0. */
  readonly cacheMaxBytes?: number
  /** Passes the words and the counts through calls that take 10 ms. Default: false. */
  readonly isAsync?: boolean
  /** An instance that fails with this error code is started again. Any other failure is thrown. */
  readonly restartAfter?: string
}

export interface KillWorkloadResult {
  readonly words: number
  readonly instanceKills: number
  /** Records that an instance had processed, but not committed, when it was killed. */
  readonly uncommittedRecords: number
  readonly restoredRecords: number
  readonly log: readonly string[]
}

/** Counts the words of `<name>-lines` into `<name>-counts`. */
function wordCountTopology(name: string, { isAsync = false }: KillWorkloadOptions): Topology {
  const enrich = <V>(stream: KStream<string, V>): KStream<string, V> =>
    isAsync
      ? stream.mapValuesAsync((value) => sleep(10).then(() => value), { concurrency: 100 })
      : stream
  const builder = new StreamsBuilder()
  const counts = enrich(builder.stream(`${name}-lines`).flatMapValues((line) => line.split(' ')))
    .groupBy((_key, word) => word)
    .count({ materialized: 'counts' })
  enrich(counts.toStream()).to(`${name}-counts`, { valueSerde: Serdes.long() })
  return builder.build()
}

/**
 * Counts words on three instances while it kills instances and brokers and wipes a state directory.
 * Rejects unless a `read_committed` consumer then sees the right counts.
 */
export async function runKillWorkload(options: KillWorkloadOptions): Promise<KillWorkloadResult> {
  const name = `kills-${randomUUID().slice(0, 8)}`
  const client = createClient({ bootstrapServers: options.bootstrapServers, ports: realPorts() })
  const instances = new Instances(name, options)
  const input = new WordInput(client, name)
  try {
    const shape = { partitions: PARTITIONS, replicationFactor: options.replicationFactor ?? 3 }
    const topics = [`${name}-lines`, `${name}-counts`].map((each) => ({ name: each, ...shape }))
    await client.admin().createTopics(topics)
    const producing = input.produceUntilStopped()
    producing.catch(() => undefined)
    await injectFaults(instances, options)
    input.stop()
    await producing
    const output = new CountOutput(client, name, options)
    await instances.waitFor('the final counts', () => output.hasReached(input.counts))
    await instances.closeAll()
    await output.readToEnd()
    if (instances.isExactlyOnce) assert.deepEqual(output.counts, input.counts)
    const words = [...input.counts.values()].reduce((sum, count) => sum + count, 0)
    return { words, ...instances.summary() }
  } finally {
    input.stop()
    instances.dispose()
    await client.close()
  }
}

async function injectFaults(instances: Instances, options: KillWorkloadOptions): Promise<void> {
  for (const index of [0, 1, 2]) instances.start(index)
  await instances.progress()
  for (let round = 0; round < (options.rounds ?? 1); round += 1) {
    const [first, second, third] = [round % 3, (round + 1) % 3, (round + 2) % 3]
    await instances.killWhileBusy(first)
    instances.start(first)
    await instances.progress()

    await instances.killWhileBusy(second)
    instances.wipe(second)
    instances.start(second)
    await instances.progress()

    await instances.killWhileBusy(third)
    await options.killBroker(round)
    await instances.progress()
    instances.start(third)
    await instances.progress()
  }
}

class Instances {
  readonly isExactlyOnce: boolean
  readonly #name: string
  readonly #options: KillWorkloadOptions
  readonly #root = mkdtempSync(join(tmpdir(), 'kafkette-kills-'))
  readonly #running = new Map<number, KafkaStreams>()
  readonly #all: KafkaStreams[] = []
  /** The `processedRecords` of each instance at its last commit. */
  readonly #committed = new Map<KafkaStreams, number>()
  readonly #log: string[] = []
  #kills = 0
  #uncommitted = 0

  constructor(name: string, options: KillWorkloadOptions) {
    this.#name = name
    this.#options = options
    this.isExactlyOnce = options.processingGuarantee !== 'at_least_once'
  }

  start(index: number): void {
    const { bootstrapServers, replicationFactor = 3, sessionTimeoutMs = 1000 } = this.#options
    const write = (message: string): void => void this.#log.push(`instance ${index}: ${message}`)
    const streams = new KafkaStreams(wordCountTopology(this.#name, this.#options), {
      applicationId: this.#name,
      bootstrapServers,
      replicationFactor,
      processingGuarantee: this.isExactlyOnce ? 'exactly_once_v2' : 'at_least_once',
      commitIntervalMs: 100,
      cacheMaxBytes: this.#options.cacheMaxBytes ?? 0,
      stateDir: join(this.#root, String(index)),
      properties: {
        'session.timeout.ms': sessionTimeoutMs,
        'heartbeat.interval.ms': 100,
        'transaction.timeout.ms': 1500,
        'fetch.max.wait.ms': 100,
      },
      logger: { warn: write, error: write },
    })
    streams.on('commit', () => this.#committed.set(streams, streams.metrics().processedRecords))
    streams.start().catch(() => undefined)
    this.#running.set(index, streams)
    this.#all.push(streams)
  }

  async killWhileBusy(index: number): Promise<void> {
    const current = () => this.#running.get(index)!
    const uncommitted = (): number =>
      current().metrics().processedRecords - (this.#committed.get(current()) ?? 0)
    await this.waitFor(`instance ${index} to have uncommitted work`, () => uncommitted() > 0)
    this.#uncommitted += uncommitted()
    this.#kills += 1
    current().kill()
    this.#running.delete(index)
  }

  wipe(index: number): void {
    rmSync(join(this.#root, String(index)), { recursive: true })
  }

  /** Waits until the instances run all tasks, and each has committed more records. */
  async progress(): Promise<void> {
    const running = () => [...this.#running.values()]
    await this.waitFor('all tasks to run', () => {
      const tasks = running().flatMap((each) => each.localTasks())
      return tasks.length === 2 * PARTITIONS && running().every(({ state }) => state === 'RUNNING')
    })
    const before = new Map(running().map((each) => [each, each.metrics().processedRecords]))
    await this.waitFor('every instance to commit', () =>
      running().every((each) => (this.#committed.get(each) ?? 0) > (before.get(each) ?? 0)),
    )
  }

  async waitFor(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    const deadlineMs = performance.now() + STEP_TIMEOUT_MS
    while (!(await isDone())) {
      for (const failed of this.#all.filter(({ state }) => state === 'ERROR')) {
        await failed.closed.catch((error: { code?: string }) => {
          if (error.code === undefined || error.code !== this.#options.restartAfter) throw error
          for (const [index, each] of this.#running) if (each === failed) this.start(index)
        })
      }
      if (performance.now() > deadlineMs) {
        throw new Error(`Timed out waiting for ${what}. The log:\n${this.#log.join('\n')}`)
      }
      await sleep(POLL_MS)
    }
  }

  async closeAll(): Promise<void> {
    await Promise.all([...this.#running.values()].map((each) => each.close()))
  }

  summary(): Omit<KillWorkloadResult, 'words'> {
    return {
      instanceKills: this.#kills,
      uncommittedRecords: this.#uncommitted,
      restoredRecords: this.#all.reduce((sum, each) => sum + each.metrics().restoredRecords, 0),
      log: this.#log,
    }
  }

  dispose(): void {
    for (const streams of this.#all) streams.kill()
    rmSync(this.#root, { recursive: true, force: true })
  }
}

class WordInput {
  readonly counts = new Map<string, number>()
  readonly #client: Client
  readonly #topic: string
  #lines = 0
  #isStopped = false

  constructor(client: Client, name: string) {
    this.#client = client
    this.#topic = `${name}-lines`
  }

  async produceUntilStopped(): Promise<void> {
    const producer = this.#client.producer()
    while (!this.#isStopped) {
      const sends = Array.from({ length: LINES_PER_BATCH }, () => producer.send(this.#nextLine()))
      await Promise.all([...sends, sleep(2 * POLL_MS)])
    }
  }

  stop(): void {
    this.#isStopped = true
  }

  #nextLine(): { topic: string; partition: number; value: string } {
    this.#lines += 1
    const words = Array.from(
      { length: WORDS_PER_LINE },
      (_, index) => `word${(this.#lines * (2 * index + 1) + index) % WORDS}`,
    )
    for (const word of words) this.counts.set(word, (this.counts.get(word) ?? 0) + 1)
    return { topic: this.#topic, partition: this.#lines % PARTITIONS, value: words.join(' ') }
  }
}

class CountOutput {
  readonly counts = new Map<string, number>()
  readonly #consumer: ReturnType<Client['consumer']>
  readonly #options: KillWorkloadOptions

  constructor(client: Client, name: string, options: KillWorkloadOptions) {
    this.#options = options
    this.#consumer = client.consumer({
      'isolation.level': 'read_committed',
      'auto.offset.reset': 'earliest',
      'max.poll.records': '100000',
    })
    const topic = `${name}-counts`
    this.#consumer.assign(
      Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition })),
    )
  }

  async hasReached(expected: ReadonlyMap<string, number>): Promise<boolean> {
    await this.#poll()
    return [...expected].every(([word, count]) => (this.counts.get(word) ?? 0) >= count)
  }

  async readToEnd(): Promise<void> {
    const consumer = this.#consumer
    const partitions = consumer.assignment()
    const ends = await consumer.endOffsets(partitions)
    for (const each of partitions) {
      const end = ends.get(`${each.topic}-${each.partition}`) ?? 0
      while ((await consumer.position(each)) < end) await this.#poll()
    }
  }

  async #poll(): Promise<void> {
    const { processingGuarantee, cacheMaxBytes = 0 } = this.#options
    for (const { key, value, topic, partition, offset } of await this.#consumer.poll(POLL_MS)) {
      assert(value !== null)
      const word = String(key)
      const count = Number(value.readBigInt64BE())
      const previous = this.counts.get(word) ?? 0
      const isNext = cacheMaxBytes === 0 ? count === previous + 1 : count > previous
      assert(
        isNext || processingGuarantee === 'at_least_once',
        `The count of ${word} went from ${previous} to ${count} in ${topic}-${partition} at offset ${offset}`,
      )
      this.counts.set(word, count)
    }
  }
}
