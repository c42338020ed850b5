import {
  DataError,
  type PreviewContext,
  type Properties,
  type SinkPreview,
} from '../../connect/api/index.ts'
import { PreviewBadRecords } from '../common/bad-records.ts'
import { RowEncoder } from './row-encoder.ts'
import type { SnowflakeSinkOptions } from './snowflake-settings.ts'

export function createSnowflakePreview(
  options: SnowflakeSinkOptions,
  properties: Properties,
  context: PreviewContext,
): SinkPreview {
  const encoder = new RowEncoder(options)
  const badRecords = new PreviewBadRecords(properties, context)
  return {
    needsServer: ['the login', "the role's privileges", 'the columns of existing tables'],
    write: (record) => {
      const nowMs = record.timestampMs ?? 0
      try {
        const row = encoder.rowOf(record, nowMs)
        if (row === null) return []
        return [
          { name: 'table', text: row.table },
          { name: 'RECORD_METADATA', text: encoder.metadataOf(record, nowMs) ?? 'NULL' },
          { name: 'RECORD_CONTENT', text: encoder.contentOf(record) ?? 'NULL' },
        ]
      } catch (error) {
        if (!(error instanceof DataError)) throw error
        return badRecords.report(record, error)
      }
    },
  }
}
