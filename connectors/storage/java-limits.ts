// Finds the records that the S3 and HDFS sinks write here and that fail the Java connectors' tasks.
import {
  containsSchema,
  isList,
  isMap,
  rejectDifference,
  Struct,
  type PluginContext,
  type Schema,
  type SinkRecord,
  type Value,
} from '../../connect/api/index.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import { PARAMETERS } from '../converters/avro/conventions.ts'
import { findEnum } from '../converters/shared-conventions.ts'
import type { FormatOptions } from './formats/format-settings.ts'

/** Returns a function that calls `rejectDifference` for such a record. */
export function createLimitCheck(
  store: 'S3' | 'HDFS',
  { name: format, avro }: FormatOptions,
  context: PluginContext,
): (record: SinkRecord) => void {
  let lastSchema: Schema | null = null
  let mayHaveNullItems = false
  let hasEnums = false
  const writesEnums = ['avro', 'parquet'].includes(format) && avro['enhanced.avro.schema.support']
  const partitionsWithSchema = new Set<string>()
  const reject = (difference: string): void => rejectDifference(context, difference)
  return ({ topic, originalTopic, originalPartition, valueSchema: schema, value }) => {
    if (topic !== originalTopic) {
      reject(
        `A transform changed the topic "${originalTopic}", which fails the task of Confluent's ${store} sink`,
      )
    }

    if (store === 'HDFS') {
      const key = topicPartitionKey(originalTopic, originalPartition)
      if (schema !== null) partitionsWithSchema.add(key)
      else if (partitionsWithSchema.has(key)) {
        reject(
          "A value without a schema, such as a tombstone, follows one with a schema, which fails the task of Confluent's HDFS sink",
        )
      }
    }

    if (schema === null || value === null) return
    if (schema !== lastSchema) {
      if (format === 'parquet' && isStruct(schema) && schema.isOptional) {
        reject("The value's schema is optional, which Confluent's ParquetFormat fails on")
      }
      if (format === 'json' && schema.type !== 'STRUCT' && containsSchema(schema, isStruct)) {
        reject("The value is a list or map of structs, which Confluent's JsonFormat fails on")
      }
      lastSchema = schema
      // Outside strict mode, the encoder's error is enough.
      hasEnums = context.strict === true && writesEnums && containsSchema(schema, isEnum)
      mayHaveNullItems =
        store === 'HDFS' && format === 'parquet' && containsSchema(schema, hasOptionalItems)
    }
    if (hasEnums && containsValue(schema, value, isUnknownSymbol)) {
      reject(
        "A string is not a symbol of its enum. Confluent's AvroFormat fails the task, and its ParquetFormat writes the string",
      )
    }
    if (mayHaveNullItems && containsValue(schema, value, hasNullItem)) {
      reject("A list has a null item, which Confluent's ParquetFormat fails on")
    }
  }
}

function isStruct({ type }: Schema): boolean {
  return type === 'STRUCT'
}

function hasOptionalItems(schema: Schema): boolean {
  return schema.type === 'ARRAY' && schema.valueSchema.isOptional
}

function hasNullItem(_schema: Schema, value: Value): boolean {
  return isList(value) && value.includes(null)
}

function isEnum(schema: Schema): boolean {
  return findEnum(schema, PARAMETERS.enum) !== null
}

function isUnknownSymbol(schema: Schema, value: Value): boolean {
  const found = typeof value === 'string' ? findEnum(schema, PARAMETERS.enum) : null
  return found?.symbols.every(([symbol]) => symbol !== value) ?? false
}

function containsValue(
  schema: Schema,
  value: Value,
  matches: (schema: Schema, value: Value) => boolean,
): boolean {
  if (matches(schema, value)) return true
  if (value instanceof Struct) {
    return value.schema.fields.some((field) =>
      containsValue(field.schema, value.get(field.name), matches),
    )
  }

  const items = isList(value) || isMap(value) ? [...value.values()] : []
  return items.some((item) => containsValue(schema.valueSchema, item, matches))
}
