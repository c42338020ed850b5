import type { PluginContext } from '../../../connect/api/index.ts'
import type { Database } from '../database.ts'
import type { TableId } from '../dialect.ts'
import type { SourceValues } from './source-settings.ts'

/** A table or the query, and the task that reads it. */
export interface SourceInput {
  /** Null for the connector's own query. */
  readonly table: TableId | null
  readonly values: SourceValues
  readonly database: Database
  readonly context: PluginContext
}
