// The messages between a benchmark and its load generator process.
import type { Properties } from '../../src/client/index.ts'
import type { Percentiles } from './latency-histogram.ts'
import type { PayloadSpec } from './payload.ts'

/** Offset 0 of each partition holds a record that is written before the clock starts. */
export const FIRST_OFFSET = 1

export type ClientName = 'raw' | 'kafkajs'
export type Acks = '0' | '1' | 'all'

/** One connection: a broker, and the partitions that it leads and the connection uses. */
export interface LoadRoute {
  readonly host: string
  readonly port: number
  readonly partitions: readonly number[]
}

export interface ProducerRoute extends LoadRoute {
  /** Makes the connection an idempotent producer. */
  readonly producerId?: number
}

interface TopicJob {
  readonly client: ClientName
  readonly bootstrapServers: string
  /** The client's `security.protocol`, `ssl.*` and `sasl.*` configs. Default: PLAINTEXT. */
  readonly security?: Properties
  readonly topic: string
  readonly payload: PayloadSpec
}

export interface ProduceJob extends TopicJob {
  readonly kind: 'produce'
  readonly routes: readonly ProducerRoute[]
  readonly partitions: number
  /** Each request has one batch for this many of its connection's partitions. */
  readonly partitionsPerRequest: number
  readonly acks: Acks
  readonly inFlight: number
  readonly durationMs: number
  readonly maxRequests: number
  /** Records per second, or null to send as fast as the broker responds. */
  readonly rate: number | null
  /** The connections that consume the records during the run. May be empty. */
  readonly consumers: readonly LoadRoute[]
  /** Requires that each partition has one consumer. */
  readonly measuresEndToEnd: boolean
}

export interface FetchJob extends TopicJob {
  readonly kind: 'fetch'
  readonly routes: readonly LoadRoute[]
  /** By partition. A consumer that reaches the end starts again at `FIRST_OFFSET`. */
  readonly endOffsets: readonly number[]
  readonly durationMs: number
}

/** Writes numbered records to partition 0, with retries, until it is stopped. */
export interface FailoverJob extends TopicJob {
  readonly kind: 'failover'
  readonly acks: Acks
  readonly rate: number
}

export type Job = ProduceJob | FetchJob | FailoverJob

export interface LoadResult {
  readonly records: number
  readonly elapsedMs: number
  /** Of acknowledgements, or of Fetch requests. Null with acks=0. */
  readonly latency: Percentiles | null
  readonly endToEnd?: Percentiles | null
  /** By partition, the number of batches sent. */
  readonly sentBatches?: readonly number[]
  /** By partition, the base offset in each acknowledgement. For failover, in record order. */
  readonly ackedOffsets?: readonly Float64Array[]
  /** The longest time between two acknowledgements. */
  readonly longestGapMs?: number
}

export type GeneratorResult = LoadResult & { readonly cpuMs: number }

/** A job whose connections are open. */
export interface Load {
  run(stop: AbortSignal): Promise<LoadResult>
  close(): Promise<void>
}
