import { randomUUID } from 'node:crypto'
import kafkajs, { type Kafka, type PartitionAssigner, type RetryOptions } from 'kafkajs'
import { compress, decompress } from '../../src/wire/compression/index.ts'
import {
  CLIENT_ID,
  FETCH_LIMITS,
  REQUEST_TIMEOUT_MS,
  RETRY_BACKOFF_MS,
  WIRE_ACKS,
  type LoadClient,
  type ConsumerConnection,
  type FetchListener,
  type ProduceListener,
  type ProducerConnection,
  type RetryingProducer,
} from './client.ts'
import {
  FIRST_OFFSET,
  type FailoverJob,
  type FetchJob,
  type Job,
  type ProduceJob,
  type LoadRoute,
} from './job.ts'
import { batchValues, codecOf, type PayloadSpec } from './payload.ts'

const { AssignerProtocol, CompressionCodecs, Partitioners, logLevel } = kafkajs
const PATIENT_RETRY: RetryOptions = {
  initialRetryTime: RETRY_BACKOFF_MS,
  maxRetryTime: RETRY_BACKOFF_MS,
  retries: REQUEST_TIMEOUT_MS / RETRY_BACKOFF_MS,
}

// kafkajs includes only gzip.
for (const codec of (['snappy', 'lz4', 'zstd'] as const).map(codecOf)) {
  Object.assign(CompressionCodecs, {
    [codec]: () => ({
      compress: ({ buffer }: { buffer: Buffer }) => Promise.resolve(compress(codec, buffer)),
      decompress: (buffer: Buffer) => Promise.resolve(decompress(codec, buffer)),
    }),
  })
}

/** Each connection is a separate kafkajs producer or consumer. */
export function createClient(payload: PayloadSpec): LoadClient {
  const values = batchValues(payload)
  return {
    producer: (job, route, listener) => openProducer(job, route, values, listener),
    consumer: openConsumer,
  }
}

/** Sends one request at a time, because kafkajs would retry each concurrent `send` separately. */
export async function createRetryingProducer(job: FailoverJob): Promise<RetryingProducer> {
  const { send, close } = await connectProducer(job, PATIENT_RETRY)
  let previous: Promise<unknown> = Promise.resolve()
  let next: { readonly values: Buffer[]; readonly baseOffset: Promise<number> } | null = null
  const enqueue = async (value: Buffer): Promise<number> => {
    if (next === null || next.values.length * value.length >= FETCH_LIMITS.partitionMaxBytes / 4) {
      const values: Buffer[] = []
      const baseOffset = previous.then(() => {
        if (next?.values === values) next = null
        return send(0, values)
      })
      previous = baseOffset
      next = { values, baseOffset }
    }
    const index = next.values.push(value) - 1
    return (await next.baseOffset) + index
  }
  return { send: enqueue, close }
}

function kafkaOf({ bootstrapServers }: Job, retry: RetryOptions): Kafka {
  return new kafkajs.Kafka({
    brokers: bootstrapServers.split(','),
    clientId: CLIENT_ID,
    logLevel: logLevel.NOTHING,
    connectionTimeout: REQUEST_TIMEOUT_MS,
    requestTimeout: REQUEST_TIMEOUT_MS,
    retry,
  })
}

async function connectProducer(job: ProduceJob | FailoverJob, retry: RetryOptions) {
  const producer = kafkaOf(job, retry).producer({
    allowAutoTopicCreation: false,
    createPartitioner: Partitioners.DefaultPartitioner,
    retry,
  })
  await producer.connect()
  const send = async (partition: number, values: readonly Buffer[]): Promise<number> => {
    const [response] = await producer.send({
      topic: job.topic,
      acks: WIRE_ACKS[job.acks],
      timeout: REQUEST_TIMEOUT_MS,
      compression: codecOf(job.payload.compression),
      messages: values.map((value) => ({ partition, value })),
    })
    return Number(response?.baseOffset)
  }
  return { send, close: () => producer.disconnect() }
}

async function openProducer(
  job: ProduceJob,
  { partitions }: LoadRoute,
  values: readonly Buffer[],
  listener: ProduceListener,
): Promise<ProducerConnection> {
  // A retry could write a batch twice.
  const { send, close } = await connectProducer(job, { retries: 0 })
  let sent = 0
  const sendBatch = async (startMs: number): Promise<void> => {
    const partition = partitions[sent % partitions.length]!
    sent += 1
    connection.capacity -= 1
    listener.onSent(partition)
    const baseOffset = await send(partition, values)
    // Without a response to wait for, the loop would never yield to the sockets.
    if (job.acks === '0') await new Promise(setImmediate)
    const nowMs = performance.now()
    connection.capacity += 1
    if (job.acks !== '0') listener.onAck(partition, baseOffset, startMs, nowMs)
    listener.onCapacity(connection, nowMs)
  }
  const connection = {
    capacity: job.inFlight,
    send: (count: number, startMs: number, stepMs: number): void => {
      for (let index = 0; index < count; index += 1) {
        sendBatch(startMs + index * stepMs).catch((error) => listener.onError(error))
      }
    },
    flush: () => Promise.resolve(),
    close,
  }
  return connection
}

/** kafkajs consumes only in a group, so each consumer has its own and commits no offsets. */
async function openConsumer(
  job: ProduceJob | FetchJob,
  { partitions }: LoadRoute,
  listener: FetchListener,
): Promise<ConsumerConnection> {
  const { topic } = job
  const started = Promise.withResolvers<void>()
  const joined = Promise.withResolvers<unknown>()
  const consumer = kafkaOf(job, PATIENT_RETRY).consumer({
    groupId: `${CLIENT_ID}-${randomUUID()}`,
    partitionAssigners: [fixedAssigner(topic, partitions)],
    allowAutoTopicCreation: false,
    readUncommitted: true,
    sessionTimeout: REQUEST_TIMEOUT_MS,
    maxWaitTimeInMs: FETCH_LIMITS.maxWaitMs,
    maxBytes: FETCH_LIMITS.maxBytes,
    maxBytesPerPartition: FETCH_LIMITS.partitionMaxBytes,
    retry: PATIENT_RETRY,
  })
  // kafkajs crashes and restarts a consumer whose coordinator is still loading.
  let isJoined = false
  consumer.on(consumer.events.GROUP_JOIN, joined.resolve)
  consumer.on(consumer.events.CRASH, ({ payload: { error, restart } }) => {
    if (isJoined) listener.onError(error)
    else if (!restart) joined.reject(error)
  })
  consumer.on(consumer.events.REQUEST, ({ payload }) => {
    if (payload.apiName === 'Fetch') listener.onResponse(payload.duration)
  })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  const running = consumer.run({
    autoCommit: false,
    eachBatch: async ({ batch }) => {
      await started.promise
      const { partition } = batch
      const [from, to] = [Number(batch.firstOffset()), Number(batch.lastOffset()) + 1]
      const first = Math.max(from, FIRST_OFFSET)
      listener.onRecords(partition, first, to - first)
      if (job.kind === 'fetch' && to === job.endOffsets[partition]) {
        consumer.seek({ topic, partition, offset: String(FIRST_OFFSET) })
      }
    },
  })
  await Promise.all([running, joined.promise])
  isJoined = true
  return {
    start: started.resolve,
    close: () => {
      started.resolve()
      return consumer.disconnect()
    },
  }
}

function fixedAssigner(topic: string, partitions: readonly number[]): PartitionAssigner {
  const common = { version: 0, userData: Buffer.alloc(0) }
  const assignment = { [topic]: [...partitions] }
  const memberAssignment = AssignerProtocol.MemberAssignment.encode({ ...common, assignment })
  const metadata = AssignerProtocol.MemberMetadata.encode({ ...common, topics: [topic] })
  return () => ({
    name: CLIENT_ID,
    version: 0,
    assign: ({ members }) =>
      Promise.resolve(members.map(({ memberId }) => ({ memberId, memberAssignment }))),
    protocol: () => ({ name: CLIENT_ID, metadata }),
  })
}
