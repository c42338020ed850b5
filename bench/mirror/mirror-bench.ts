import { join } from 'node:path'
import type { Distribution, LocalCluster } from '../../fixture/launch/index.ts'
import type { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import { launchMirrorMaker, SINGLE_REPLICA } from '../../fixture/launch/mirror-maker-process.ts'
import { HOST, type Properties } from '../../fixture/launch/process/properties.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import { endOffsets, leadersOf, primeTopic } from '../cluster/bench-topic.ts'
import { batchValues, encodeBatch, numberedValue } from '../load/payload.ts'
import { adminOf, createServer } from '../support/measured-server.ts'
import type { Admin } from '../../src/client/index.ts'

export const PARTITIONS = 8
export const POLLING = { intervalMs: 10, timeoutMs: 600_000 }
const BATCH_BYTES = 65_536
/** Small segments let `deleteRecords` free the disk between runs. */
const TOPIC_CONFIGS = { 'segment.bytes': `${2 ** 25}`, 'file.delete.delay.ms': '0' }

export interface RecordSize {
  readonly name: string
  readonly topic: string
  readonly recordBytes: number
  /** The fraction of `--records` that a run copies. */
  readonly share: number
}

export const RECORD_SIZES: readonly RecordSize[] = [
  { name: '100 B records', topic: 'small', recordBytes: 100, share: 1 },
  { name: '1 KiB records', topic: 'large', recordBytes: 1024, share: 0.25 },
]

export interface Broker {
  readonly server: LocalCluster
  readonly admin: Admin
}

export interface MirrorMakerRun {
  readonly name: string
  readonly process: LaunchedProcess
  /** The source's alias, and so the prefix of the remote topics. */
  readonly alias: string
  /** From the launch until every topic has been mirrored. */
  readonly startMs: number
}

/** A source and a target broker in their own processes, with a topic for each record size. */
export class MirrorBench implements AsyncDisposable {
  readonly source: Broker
  readonly target: Broker
  readonly #stack: AsyncDisposableStack
  readonly #directory: string
  #launched = 0

  private constructor(source: Broker, target: Broker, stack: AsyncDisposableStack) {
    this.source = source
    this.target = target
    this.#stack = stack
    this.#directory = stack.adopt(temporaryDirectory(), removeDirectory)
  }

  /** Every partition starts with one batch. */
  static async start(kafkette: Distribution): Promise<MirrorBench> {
    await using stack = new AsyncDisposableStack()
    const startBroker = async (): Promise<Broker> => {
      const server = stack.use(await createServer(kafkette))
      server.launch()
      await server.untilReady()
      return { server, admin: stack.use(adminOf(server)) }
    }
    const source = await startBroker()
    const target = await startBroker()
    for (const size of RECORD_SIZES) {
      await source.admin.createTopics([
        { name: size.topic, partitions: PARTITIONS, configs: TOPIC_CONFIGS },
      ])
      await append(source, size, 1)
    }
    return new MirrorBench(source, target, stack.move())
  }

  /**
   * Resolves when the new MirrorMaker has caught up. Each one gets its own cluster aliases, so that
   * it has its own group and topics on the same brokers. `worker` is applied to both clusters.
   */
  async launch(
    distribution: Distribution,
    tasks: number,
    worker: Properties = {},
  ): Promise<MirrorMakerRun> {
    const number = (this.#launched += 1)
    const [alias, targetAlias] = [`source${number}`, `target${number}`]
    const clusterProperties = (name: string, { server }: Broker): [string, string][] =>
      Object.entries({ ...worker, 'bootstrap.servers': server.bootstrapServers }).map(
        ([key, value]) => [`${name}.${key}`, value],
      )
    const launchedMs = performance.now()
    const process = launchMirrorMaker(distribution, join(this.#directory, alias), {
      clusters: `${alias}, ${targetAlias}`,
      ...Object.fromEntries(clusterProperties(alias, this.source)),
      ...Object.fromEntries(clusterProperties(targetAlias, this.target)),
      [`${alias}->${targetAlias}.enabled`]: 'true',
      'tasks.max': `${tasks}`,
      ...SINGLE_REPLICA,
    })
    this.#stack.use(process)
    for (const { topic } of RECORD_SIZES) {
      const records = await recordCount(this.source, topic)
      const isCopied = async (): Promise<boolean> =>
        (await leadersOf(this.target.admin, `${alias}.${topic}`)).length === PARTITIONS &&
        (await recordCount(this.target, `${alias}.${topic}`)) >= records
      await process.waitUntil(`mirror ${topic}`, isCopied, POLLING)
    }
    return { name: distribution.name, process, alias, startMs: performance.now() - launchedMs }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync()
  }
}

/** Appends at least `records`, in whole batches. Each value starts with the record's offset. */
export async function append(broker: Broker, size: RecordSize, records: number): Promise<void> {
  const { admin, server } = broker
  const values = batchValues({ ...size, batchBytes: BATCH_BYTES, compression: 'none' })
  const partitions = Array.from({ length: PARTITIONS }, (_, partition) => partition)
  const leaders = [{ ...server.ports[0]!, host: HOST, partitions }]
  const from = (await recordCount(broker, size.topic)) / PARTITIONS
  for (let offset = from; offset < from + records / PARTITIONS; offset += values.length) {
    const batch = values.map((value, index) => numberedValue(value, offset + index))
    const topic = { name: size.topic, partitions: PARTITIONS, leaders }
    await primeTopic(admin, topic, encodeBatch(batch, 'none'))
  }
}

/** Includes deleted records. */
export async function recordCount({ admin }: Broker, topic: string): Promise<number> {
  return (await endOffsets(admin, topic, PARTITIONS)).reduce((sum, end) => sum + end, 0)
}
