import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { vi } from 'vitest'
import { startCluster, type Cluster, type StartClusterOptions } from '../../../fixture/index.ts'
import {
  KafkaStreams,
  Serdes,
  Stores,
  Topology,
  type KafkaStreamsOptions,
  type RestoredEvent,
  type SkippedRecord,
} from '../../../platform/streams/index.ts'
import { PATIENCE_MS } from '../eventually.ts'

export interface TestInstance {
  readonly streams: KafkaStreams
  readonly log: string[]
  readonly restored: RestoredEvent[]
  readonly skipped: SkippedRecord[]
}

/** A cluster with the topics "in" and "out", and the instances of the application "app" on it. */
export class TestApplication {
  readonly k: Cluster
  readonly stateDir = mkdtempSync(join(tmpdir(), 'kafkette-streams-test-'))
  readonly #instances: KafkaStreams[] = []

  constructor(k: Cluster) {
    this.k = k
  }

  static async create(partitions = 1, options: StartClusterOptions = {}): Promise<TestApplication> {
    const topics = { in: { partitions }, out: { partitions: 1 }, ...options.topics }
    return new TestApplication(await startCluster({ brokers: 1, ...options, topics }))
  }

  instance(topology: Topology, options: Partial<KafkaStreamsOptions> = {}): TestInstance {
    const log: string[] = []
    const streams = new KafkaStreams(topology, {
      applicationId: 'app',
      bootstrapServers: this.k.bootstrapServers,
      commitIntervalMs: 20,
      stateDir: this.stateDir,
      logger: { warn: (message) => log.push(message), error: (message) => log.push(message) },
      ...options,
      properties: { 'heartbeat.interval.ms': 50, 'fetch.max.wait.ms': 50, ...options.properties },
    })
    const instance: TestInstance = { streams, log, restored: [], skipped: [] }
    streams.on('restored', (event) => instance.restored.push(event))
    streams.on('skipped', (event) => instance.skipped.push(event))
    this.#instances.push(streams)
    return instance
  }

  async start(topology: Topology, options: Partial<KafkaStreamsOptions> = {}) {
    const instance = this.instance(topology, options)
    const { streams, log } = instance
    const starting = streams.start()
    const { promise: stuck, reject } = Promise.withResolvers<never>()
    const timer = setTimeout(() => reject(new Error(`Not running: ${log.join('\n')}`)), PATIENCE_MS)
    await Promise.race([starting, stuck]).finally(() => clearTimeout(timer))
    return instance
  }

  /** Produces one record for each key to "in". */
  async produceKeys(keys: Iterable<string>, partition?: number): Promise<void> {
    await this.k.produce(
      'in',
      [...keys].map((key) => ({ key, value: key, partition })),
    )
  }

  /** Waits for at least `count` committed records in "out", and returns their values. */
  output(count: number): Promise<string[]> {
    return soon(async () => {
      const records = await this.k.read('out', { isolation: 'read_committed' })
      if (records.length < count) throw new Error(`"out" has only ${records.length} records`)
      return records.map(({ value }) => String(value))
    })
  }

  async committed(partition = 'in-0'): Promise<number | undefined> {
    return (await this.k.admin.groups.offsets('app')).get(partition)?.offset
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const streams of this.#instances) streams.kill()
    await this.k.stop()
    rmSync(this.stateDir, { recursive: true, force: true })
  }
}

/** Like `eventually`, with a shorter interval. */
export function soon<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, { timeout: PATIENCE_MS, interval: 10 })
}

/** Counts the keys of "in" in the store "counts", and writes `<key><count>` to "out". */
export function countingTopology(storeType: 'lmdb' | 'inMemory' = 'lmdb'): Topology {
  const counts = Stores.keyValue('counts', { valueSerde: Serdes.long(), storeType })
  return new Topology()
    .addSource('source', 'in')
    .addProcessor(
      'count',
      () => ({
        process(record, context) {
          const store = context.getStateStore(counts)
          const count = (store.get(record.key) ?? 0) + 1
          store.put(record.key, count)
          context.forward({ ...record, value: `${record.key}${count}` })
        },
      }),
      'source',
    )
    .addStateStore(counts, 'count')
    .addSink('sink', 'out', 'count')
}

export function copyingTopology(...source: [] | Parameters<Topology['addSource']>): Topology {
  const [name = 'source', topics = 'in', options] = source
  return new Topology().addSource(name, topics, options).addSink('sink', 'out', name)
}

export function taskIdsOf({ streams }: TestInstance): string[] {
  return streams.localTasks().map(({ taskId }) => taskId)
}
