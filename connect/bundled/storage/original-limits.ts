// Finds the records that the S3 and HDFS sinks write here and that fail the originals' tasks.
import { containsSchema, type Schema } from '../../api/data/schema.ts'
import { fieldValuesOf, Struct } from '../../api/data/struct.ts'
import { isList, isMap, type Value } from '../../api/data/value.ts'
import { rejectDifference } from '../../api/differences.ts'
import type { PluginContext, SinkRecord } from '../../api/plugin-types.ts'
import type { FormatOptions } from './formats/format-settings.ts'

/** Returns a function that calls `rejectDifference` for such a record. */
export function createLimitCheck(
  store: 'S3' | 'HDFS',
  format: FormatOptions['name'],
  context: PluginContext,
): (record: SinkRecord) => void {
  let lastSchema: Schema | null = null
  let mayHaveNullItems = false
  const reject = (difference: string): void => rejectDifference(context, difference)
  return ({ topic, originalTopic, valueSchema: schema, value }) => {
    if (topic !== originalTopic) {
      reject(`A transform changed the topic "${originalTopic}", which fails the original's task`)
    }
    if (schema === null || value === null) return
    if (schema !== lastSchema) {
      if (format === 'parquet' && schema.isOptional) {
        reject("The value's schema is optional, which the original's ParquetFormat fails on")
      }
      if (format === 'json' && schema.type !== 'STRUCT' && containsSchema(schema, isStruct)) {
        reject("The value is a list or map of structs, which the original's JsonFormat fails on")
      }
      lastSchema = schema
      mayHaveNullItems =
        store === 'HDFS' && format === 'parquet' && containsSchema(schema, hasOptionalItems)
    }
    if (mayHaveNullItems && hasNullItem(value)) {
      reject("A list has a null item, which the original's ParquetFormat fails on")
    }
  }
}

function isStruct({ type }: Schema): boolean {
  return type === 'STRUCT'
}

function hasOptionalItems(schema: Schema): boolean {
  return schema.type === 'ARRAY' && schema.valueSchema.isOptional
}

function hasNullItem(value: Value): boolean {
  if (isList(value)) return value.some((item) => item === null || hasNullItem(item))
  if (isMap(value)) return [...value.values()].some(hasNullItem)
  return value instanceof Struct && fieldValuesOf(value).some((field) => hasNullItem(field ?? null))
}
