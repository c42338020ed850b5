import type { ExceptionHandlers } from '../api/errors.ts'
import type { TimestampExtractor } from '../api/processor.ts'

export type ProcessingGuarantee = 'at_least_once' | 'exactly_once_v2'

export interface StreamsLogger {
  warn(message: string): void
  error(message: string): void
}

export interface KafkaStreamsOptions extends ExceptionHandlers {
  /** The consumer group ID, and the prefix of the internal topics. */
  readonly applicationId: string
  /** `host:port,host:port`, or a list of addresses. */
  readonly bootstrapServers: string | readonly string[]
  /** Default: `at_least_once`. */
  readonly processingGuarantee?: ProcessingGuarantee
  /** How often caches are flushed and offsets are committed. Default: 30 s, or 100 ms with `exactly_once_v2`. */
  readonly commitIntervalMs?: number
  /** The size of the record cache that all stores share. 0 turns caching off. Default: 10 MiB. */
  readonly cacheMaxBytes?: number
  /** Instances may share it. Default: `kafkette-streams` in the temporary directory. */
  readonly stateDir?: string
  /** For internal topics. Default: -1, which means the broker's `default.replication.factor`. */
  readonly replicationFactor?: number
  /**
   * How long a task with several inputs waits for new records on an empty input before it processes
   * the others. Default: 0, which waits only for records that the broker already has. -1 never waits.
   */
  readonly maxTaskIdleMs?: number
  /** The prefix of the client IDs. Default: the application ID and the process ID. */
  readonly clientId?: string
  /** The `host:port` at which your application serves queries, for `queryMetadataForKey`. Default: none. */
  readonly applicationServer?: string
  /** For sources without their own extractor. Default: the record's timestamp. */
  readonly timestampExtractor?: TimestampExtractor
  /**
   * Client configs, optionally prefixed with `consumer.`, `producer.` or `admin.`; configs of
   * internal topics, prefixed with `topic.`; and Java's Streams configs.
   */
  readonly properties?: Readonly<Record<string, string | number | boolean>>
  /** Default: standard error. */
  readonly logger?: StreamsLogger
}
