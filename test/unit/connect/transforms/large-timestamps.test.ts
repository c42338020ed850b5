import { expect, it } from 'vitest'
import type { ConnectRecord } from '../../../../connect/api/plugin-types.ts'
import { javaText } from '../../../../connect/api/data/java-text.ts'
import { structSchema } from '../../../../connect/api/data/schema.ts'
import { Struct } from '../../../../connect/api/data/struct.ts'
import { insertFieldPlugins } from '../../../../connect/transforms/insert-field.ts'
import { timestampRouterPlugin } from '../../../../connect/transforms/timestamp-router.ts'

const record: ConnectRecord = {
  topic: 't',
  kafkaPartition: 0,
  keySchema: null,
  key: null,
  valueSchema: null,
  value: new Map(),
  timestampMs: 1.7e18,
  headers: [],
}

it('InsertField inserts a record timestamp above 2^53', () => {
  const plugin = insertFieldPlugins.find(({ className }) => className.endsWith('$Value'))!
  const transform = plugin.create({ 'timestamp.field': 'ts' })
  expect(javaText(transform.apply(record)!.value)).toBe('{ts=1700000000000000000}')
  const valueSchema = structSchema({})
  const typed = { ...record, valueSchema, value: new Struct(valueSchema) }
  expect(javaText(transform.apply(typed)!.value)).toBe(
    'Struct{ts=Tue Jun 17 22:13:20 UTC 53872825}',
  )
})

it('TimestampRouter formats the largest record timestamp', () => {
  const routed = timestampRouterPlugin.create({}).apply({ ...record, timestampMs: Infinity })
  expect(routed?.topic).toBe('t-2922789940817')
})
