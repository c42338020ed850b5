// The client interface of a workload. The raw client and kafkajs both implement it.
import { KafkaError } from '../../src/client/kafka-error.ts'
import { errorMessage, errorName } from '../../src/wire/error-codes.ts'
import type { FetchJob, ProduceJob, ProducerRoute, LoadRoute } from './job.ts'

export interface ProduceListener {
  onSent(partition: number): void
  /** `startMs` is the value that was passed to `send` for this batch's request. */
  onAck(partition: number, baseOffset: number, startMs: number, nowMs: number): void
  /** Some of the connection's requests have completed. */
  onCapacity(connection: ProducerConnection, nowMs: number): void
  onError(error: unknown): void
}

export interface ProducerConnection {
  /** The number of further requests that may be in flight. */
  readonly capacity: number
  /** Sends requests to the partitions in turn. Their start times are `stepMs` apart. */
  send(count: number, startMs: number, stepMs: number): void
  /** With acks=0, waits as far as the client can until the broker has handled every request. */
  flush(): Promise<void>
  close(): Promise<void>
}

export interface FetchListener {
  /** Consecutive records have been received. */
  onRecords(partition: number, baseOffset: number, count: number): void
  onResponse(latencyMs: number): void
  onError(error: unknown): void
}

export interface ConsumerConnection {
  start(): void
  close(): Promise<void>
}

export interface LoadClient {
  producer(
    job: ProduceJob,
    route: ProducerRoute,
    listener: ProduceListener,
  ): Promise<ProducerConnection>
  /** Rereads the log for a fetch job, and follows its end for a produce job. */
  consumer(
    job: ProduceJob | FetchJob,
    route: LoadRoute,
    listener: FetchListener,
  ): Promise<ConsumerConnection>
}

/** A producer that retries across a leader change. */
export interface RetryingProducer {
  /** Resolves with the record's offset in partition 0. */
  send(value: Buffer): Promise<number>
  close(): Promise<void>
}

/** The defaults of Kafka's Java consumer. */
export const FETCH_LIMITS = { maxWaitMs: 500, maxBytes: 52_428_800, partitionMaxBytes: 1_048_576 }
export const REQUEST_TIMEOUT_MS = 120_000
/** Short, so that a failover time describes the cluster and not the client. */
export const RETRY_BACKOFF_MS = 20
export const CLIENT_ID = 'kafkette-bench'
export const WIRE_ACKS = { 0: 0, 1: 1, all: -1 } as const

/** Throws `KafkaError` unless the code is NONE. */
export function checkErrorCode(api: string, code: number): void {
  if (code === 0) return
  throw new KafkaError(code, `${api} returned ${errorName(code)}: ${errorMessage(code)}`)
}
