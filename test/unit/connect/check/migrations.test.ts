import { expect, it } from 'vitest'
import { currentValue, replacementOf } from '../../../../connect/check/debezium/migrations.ts'

it.each([
  ['drop', 'true', 'drop'],
  ['drop', 'false', 'delete-to-tombstone'],
  ['rewrite', 'true', 'rewrite'],
])('converts the delete mode %s with drop.tombstones=%s to %s', (mode, drops, expected) => {
  expect(
    replacementOf('drop.tombstones', { 'delete.handling.mode': mode, 'drop.tombstones': drops })
      ?.text,
  ).toBe(expected)
})

it.each([
  ['snapshot.mode', 'exported', 'initial'],
  ['snapshot.mode', 'always', null],
  ['slot.name', 'exported', null],
])('converts %s=%s to %s', (name, text, expected) => {
  expect(currentValue(name, text)).toBe(expected)
})
