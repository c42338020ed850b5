import { Producer } from '../../src/client/index.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'
import {
  CLIENT_ID,
  REQUEST_TIMEOUT_MS,
  RETRY_BACKOFF_MS,
  type LoadClient,
  type RetryingProducer,
} from './client.ts'
import type { FailoverJob } from './job.ts'
import { batchValues, encodeBatch, type PayloadSpec } from './payload.ts'
import { RawConsumer } from './raw-consumer.ts'
import { RawProducer } from './raw-producer.ts'

export function createClient(payload: PayloadSpec): LoadClient {
  const batch = encodeBatch(batchValues(payload), payload.compression, payload.hasKeys)
  return {
    producer: async (job, route, listener) => {
      const producer = new RawProducer(job, route, batch, listener)
      await producer.flush()
      return producer
    },
    consumer: async (job, route, listener) => {
      const consumer = new RawConsumer(job, route, listener)
      await consumer.connect()
      return consumer
    },
  }
}

/** Pre-encoded requests cannot follow a leader change, so this is Kafkette's regular producer. */
export function createRetryingProducer(job: FailoverJob): Promise<RetryingProducer> {
  const backoff = String(RETRY_BACKOFF_MS)
  const properties = {
    ...job.security,
    'bootstrap.servers': job.bootstrapServers,
    'client.id': CLIENT_ID,
    acks: job.acks,
    'enable.idempotence': String(job.acks === 'all'),
    'compression.type': job.payload.compression,
    'linger.ms': '0',
    'delivery.timeout.ms': String(REQUEST_TIMEOUT_MS),
    'retry.backoff.ms': backoff,
    'retry.backoff.max.ms': backoff,
    'reconnect.backoff.ms': backoff,
    'reconnect.backoff.max.ms': backoff,
  }
  const producer = new Producer(properties, realPorts())
  return Promise.resolve({
    send: async (value) => (await producer.send({ topic: job.topic, partition: 0, value })).offset,
    close: () => producer.close(),
  })
}
