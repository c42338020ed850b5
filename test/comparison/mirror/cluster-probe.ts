import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { aclKey } from '../../../src/base/acl.ts'
import {
  ConfigResourceType,
  createClient,
  OffsetSpec,
  type Admin,
  type Client,
  type ConsumerRecord,
  type IsolationLevel,
  type ProducerRecord,
} from '../../../src/client/index.ts'

const DYNAMIC_TOPIC_CONFIG = 1
const POLL_MS = 20

export interface TopicLayout {
  readonly partitions: number
  readonly replicationFactor: number
  /** Only the configs that are set on the topic. */
  readonly configs: Readonly<Record<string, string | null>>
}

/** The parts of a record that MirrorMaker preserves. Bytes are Latin-1 text, which is lossless. */
export interface RecordContent {
  readonly partition: number
  readonly key: string | null
  readonly value: string | null
  readonly headers: readonly (readonly [string, string | null])[]
  readonly timestampMs: number
}

/** Writes to and inspects a cluster of Kafkette or Apache Kafka through a plaintext listener. */
export class ClusterProbe implements AsyncDisposable {
  readonly bootstrapServers: string
  readonly client: Client
  readonly admin: Admin

  constructor({ bootstrapServers }: { readonly bootstrapServers: string }) {
    this.bootstrapServers = bootstrapServers
    this.client = createClient({ bootstrapServers, ports: realPorts() })
    this.admin = this.client.admin()
  }

  async produce(records: readonly ProducerRecord[], compression = 'none'): Promise<void> {
    const producer = this.client.producer({ 'compression.type': compression })
    await Promise.all(records.map((record) => producer.send(record)))
    await producer.close()
  }

  async transact(records: readonly ProducerRecord[], outcome: 'commit' | 'abort'): Promise<void> {
    const producer = this.client.producer({ 'transactional.id': 'probe' })
    await producer.initTransactions()
    producer.beginTransaction()
    await Promise.all(records.map((record) => producer.send(record)))
    await (outcome === 'commit' ? producer.commitTransaction() : producer.abortTransaction())
    await producer.close()
  }

  /** Produces to `partitions` in turn until the returned function is called. */
  keepProducing(topic: string, partitions: number): () => Promise<void> {
    const producer = this.client.producer({ 'linger.ms': '5' })
    const stop = new AbortController()
    const run = async (): Promise<void> => {
      for (let index = 0; !stop.signal.aborted; index += 1) {
        await producer.send({ topic, partition: index % partitions, value: `live ${index}` })
      }
      await producer.close()
    }
    const running = run()
    return () => {
      stop.abort()
      return running
    }
  }

  /** By partition. */
  async endOffsets(topic: string, isolation?: IsolationLevel): Promise<readonly number[]> {
    const [metadata] = await this.admin.describeTopics([topic])
    const queries = metadata!.partitions.map((_, partition) => ({
      topic,
      partition,
      timestampMs: OffsetSpec.LATEST,
    }))
    const found = await this.admin.listOffsets(queries, { isolation })
    return queries.map(({ partition }) => found.get(`${topic}-${partition}`)!.offset)
  }

  /** Reads the records that exist now, ordered by partition and offset. */
  async read(
    topic: string,
    isolation: IsolationLevel = 'read_uncommitted',
  ): Promise<readonly ConsumerRecord[]> {
    const ends = await this.endOffsets(topic, isolation)
    const partitions = ends.map((_, partition) => ({ topic, partition }))
    const consumer = this.client.consumer({ 'isolation.level': isolation })
    const records: ConsumerRecord[] = []
    try {
      consumer.assign(partitions)
      consumer.seekToBeginning(partitions)
      for (const each of partitions) {
        while ((await consumer.position(each)) < ends[each.partition]!) {
          records.push(...(await consumer.poll(POLL_MS)))
        }
      }
    } finally {
      await consumer.close({ timeoutMs: 0 })
    }
    return records.toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)
  }

  async contents(topic: string, isolation?: IsolationLevel): Promise<readonly RecordContent[]> {
    const records = await this.read(topic, isolation)
    return records.map(({ partition, key, value, headers, timestampMs }) => ({
      partition,
      key: latin1(key),
      value: latin1(value),
      headers: headers.map((header) => [header.key, latin1(header.value)]),
      timestampMs,
    }))
  }

  /** The last value of each key, which is what compaction keeps. */
  async latest(topic: string, encoding: 'hex' | 'utf8'): Promise<Record<string, string | null>> {
    const entries = (await this.read(topic)).map(
      ({ key, value }) => [key!.toString(encoding), value?.toString(encoding) ?? null] as const,
    )
    return Object.fromEntries(entries)
  }

  async topics(): Promise<Record<string, TopicLayout>> {
    const names = (await this.admin.listTopics()).map(({ name }) => name)
    const layouts: Record<string, TopicLayout> = {}
    for (const { name, partitions } of await this.admin.describeTopics(names)) {
      const configs = await this.admin.configs.describe({ type: ConfigResourceType.TOPIC, name })
      const own = configs.filter(({ source }) => source === DYNAMIC_TOPIC_CONFIG)
      layouts[name] = {
        partitions: partitions.length,
        replicationFactor: partitions[0]!.replicas.length,
        configs: Object.fromEntries(own.map((config) => [config.name, config.value])),
      }
    }
    return layouts
  }

  async acls(): Promise<readonly string[]> {
    return (await this.admin.acls.describe()).map(aclKey).toSorted()
  }

  /** Commits the group at the end of every partition. */
  async consumeAll(group: string, topic: string): Promise<void> {
    const ends = await this.endOffsets(topic)
    const consumer = this.client.consumer({ 'group.id': group })
    await consumer.commitSync(
      ends.map((offset, partition) => ({ topic, partition, offset, metadata: `by ${group}` })),
    )
    await consumer.close()
  }

  /** The committed offsets by `topic-partition`. */
  async committed(group: string): Promise<Record<string, number>> {
    const offsets = await this.admin.groups.offsets(group)
    return Object.fromEntries([...offsets].map(([name, { offset }]) => [name, offset]))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.client.close()
  }
}

function latin1(bytes: Buffer | null): string | null {
  return bytes?.toString('latin1') ?? null
}
