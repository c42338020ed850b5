import { expect, it } from 'vitest'
import { topicConfigDef } from '../../../../../broker/config/config.ts'
import {
  ConfigRestriction,
  isSameValue,
} from '../../../../../broker/config/policy/config-restriction.ts'
import type { TopicConfigRule } from '../../../../../broker/config/policy/policy-options.ts'

const keyOf = (name: string) => topicConfigDef.keys.get(name)!
const restrict = (name: string, rule: TopicConfigRule) => new ConfigRestriction(keyOf(name), rule)

it('treats a negative value as unlimited only for retention', () => {
  expect(restrict('retention.ms', { max: 3 }).allows('-1')).toBe(false)
  expect(restrict('retention.ms', { max: -1 }).allows('-1')).toBe(true)
  expect(restrict('compression.zstd.level', { max: 3 }).allows('-1')).toBe(true)
  expect(restrict('compression.zstd.level', { min: 1 }).allows('-1')).toBe(false)
})

it.each<[TopicConfigRule, string]>([
  [{ min: 0 }, 'at least 0'],
  [{ max: 9 }, 'at most 9'],
  [{ values: [1, 2] }, "'1' or '2'"],
  [{ min: 5, max: 9, values: [-1] }, "'-1' or at least 5 and at most 9"],
])('describes %j as %s', (rule, text) => {
  expect(restrict('retention.ms', rule).describe()).toBe(text)
})

it("requires a range to include one of Kafka's valid values", () => {
  const name = 'min.cleanable.dirty.ratio'

  expect(restrict(name, { min: 1 }).allows('1')).toBe(true)
  expect(restrict(name, { max: 0 }).allows('0')).toBe(true)
  expect(() => restrict(name, { min: 2 })).toThrow("outside Kafka's valid values")
})

it('compares malformed values as text', () => {
  expect(isSameValue(keyOf('retention.ms'), 'day', 'day')).toBe(true)
  expect(isSameValue(keyOf('retention.ms'), 'day', 'week')).toBe(false)
})
