import type { AgentOptions } from 'node:https'
import type { PluginMode, SinkRecord } from '../../connect/api/index.ts'
import type { CommonValues } from './common-settings.ts'

/**
 * What happens to a record that cannot be written. `report` and `unset` follow `errors.tolerance`,
 * but with `unset` the Java connector fails.
 */
export type ErrorPolicy = 'ignore' | 'warn' | 'report' | 'unset' | 'fail'

export type IdStrategy = 'record.key' | 'topic.partition.offset' | 'none'

export interface ErrorHandling {
  readonly policy: ErrorPolicy
  /** Whether the dead letter queue also gets the records that are ignored or fail the task. */
  readonly alwaysReports: boolean
}

export interface DataStreamOptions {
  readonly field: string
  /** Returns the document with its timestamp field. Throws `DataError`. */
  addTimestamp(document: string, record: SinkRecord): string
  /** The index template to create first, unless it exists. */
  templateOf?(stream: string): { readonly name: string; readonly body: object }
}

/** The behaviour of a task. Each connector derives it from its own settings. */
export interface SearchSinkOptions {
  /** The server's name in messages. */
  readonly product: 'Elasticsearch' | 'OpenSearch'
  /** The Java connector's name in messages. */
  readonly javaName: string
  readonly settings: CommonValues
  /** Null unless a URL uses HTTPS. */
  readonly tls: AgentOptions | null
  readonly compressesRequests: boolean
  /** 0 keeps idle connections open. */
  readonly idleTimeoutMs: number
  readonly batchBytes: number
  /** The existing index, alias or data stream of each topic. If null, the task creates them. */
  readonly existingResources: ReadonlyMap<string, string> | null
  /** Whether the Java connector checks that the existing resources are aliases. */
  readonly requiresAliases: boolean
  /** Whether the Java connector tracks each record by its transformed topic, instead of flushing. */
  readonly javaTracksOffsets: boolean
  readonly dataStream: DataStreamOptions | null
  readonly isUpsert: boolean
  /** Applies to the topics whose keys are ignored. */
  readonly keylessIdStrategy: IdStrategy
  readonly ignoresAllKeys: boolean
  /** The header that replaces the offset as the external version. */
  readonly versionHeader: string | null
  readonly onNullValue: ErrorHandling | 'delete'
  readonly onInvalidRecord: ErrorHandling
  readonly onMalformedDocument: ErrorHandling
  readonly onVersionConflict: ErrorHandling
  indexOf(topic: string): string
  /** `document` is null for a delete. Throws `DataError`. */
  routingOf?(record: SinkRecord, document: string | null): string
}

/** Whether to do what Confluent's connector was observed to do. Aiven's has not been run. */
export function followsConfluent({ product }: SearchSinkOptions, { strict }: PluginMode): boolean {
  return strict === true && product === 'Elasticsearch'
}
