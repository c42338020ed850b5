import { expect, it } from 'vitest'
import { emitUnchanged } from '../../../../connect/check/fallback-preview.ts'
import { toPreviewSample } from '../../../../connect/check/sample-input.ts'
import { transforms, type Settings } from './check-files.ts'
import { BYTES, sampleOf, sourceOf, STRINGS } from './rule-inputs.ts'

it.each<[Settings, string]>([
  [BYTES, 'BYTES'],
  [STRINGS, 'STRING'],
  [{ ...BYTES, ...transforms({ t: { type: 'Filter' } }) }, 'STRING'],
])('assumes that a source with %j emits %s', (settings, type) => {
  const source = sourceOf(settings)
  const { record } = emitUnchanged(source, toPreviewSample(source, sampleOf(), 'orders'))
  expect(record.valueSchema?.type).toBe(type)
})
