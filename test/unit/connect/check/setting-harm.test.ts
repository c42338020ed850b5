import { expect, it } from 'vitest'
import { componentOf } from '../../../../connect/check/checked-connector.ts'
import { isHarmless, isSameValue, isSuperseded } from '../../../../connect/check/setting-harm.ts'
import { JDBC_SINK, POSTGRES, registryConverter, type Settings } from './check-files.ts'
import { connectorOf } from './rule-inputs.ts'

const AVRO_SOURCE = { ...POSTGRES, ...registryConverter() }

it.each<[string, string, boolean, Settings]>([
  ['sanitize.field.names', 'true', true, AVRO_SOURCE],
  ['extra', 'true', false, AVRO_SOURCE],
  ['database.blacklist', 'other', true, POSTGRES],
  ['database.blacklist', 'other', false, JDBC_SINK],
  ['database.extra', 'other', false, POSTGRES],
  ['db.insert.mode', 'insert', true, JDBC_SINK],
  ['db.insert.mode', 'update', false, { ...JDBC_SINK, 'insert.mode': 'upsert' }],
  ['name.format', 'orders', true, JDBC_SINK],
  ['insert.mode', 'upsert', false, JDBC_SINK],
])('takes an unread %s=%s for harmless: %s', (name, text, expected, others) => {
  expect(isHarmless(componentOf(connectorOf({ ...others, [name]: text }), ''), name)).toBe(expected)
})

it('takes no value for the same as a missing one', () => {
  expect([isSameValue('a', undefined), isSameValue(undefined, 'a')]).toEqual([false, false])
})

it('lets any value supersede a setting that is not a filter', () => {
  expect(isSuperseded('database.server.name', 'a', 'b')).toBe(true)
})
