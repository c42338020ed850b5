import { expect, it } from 'vitest'
import type { Value } from '../../../../connect/api/data/value.ts'
import { checkTimes } from '../../../../connect/check/time-mistakes.ts'
import { transforms, type Settings } from './check-files.ts'
import { harmsOf, recordOf, sinkOf } from './rule-inputs.ts'

const SECONDS = 1_700_000_000

it.each<[string, Settings, Value, boolean]>([
  ['seconds', {}, SECONDS, true],
  ['seconds as a long', {}, BigInt(SECONDS), true],
  ['digits in a string', {}, String(SECONDS), false],
  ['a negative time', {}, -170_000_000, false],
  ['a time that stays a number', { 'target.type': 'unix' }, SECONDS, false],
  ['an unused pattern', { format: 'hh' }, 1, false],
  ['a pattern of the router', { 'timestamp.format': 'hh' }, 1, false],
  ['a field of a tombstone', { field: 'a' }, null, false],
  ['another transform', { type: 'Cast$Value' }, SECONDS, false],
])('decides whether to warn of %s', (_, settings, value, warns) => {
  const sink = sinkOf(
    transforms({ t: { type: 'TimestampConverter$Value', 'target.type': 'Date', ...settings } }),
  )
  const harms = harmsOf(sink, (task) => checkTimes(task, sink.transforms[0]!, recordOf({ value })))
  expect(harms).toEqual(warns ? ['doubtful'] : [])
})
