import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { getNumberHint } from '../../../../../connect/api/data/float-hints.ts'
import { isMap, type Value } from '../../../../../connect/api/data/value.ts'
import type { Properties, Transform } from '../../../../../connect/api/plugin-types.ts'
import { jsonConverterPlugin } from '../../../../../connect/converters/json-converter.ts'
import { sinkStages, sinkWork } from '../../../../../connect/runtime/sink/sink-pipeline.ts'
import { runStages, StageFailure } from '../../../../../connect/runtime/stages.ts'
import { transformPlugins } from '../../../../../connect/transforms/builtin-transforms.ts'

const JSON_SETTINGS = { 'schemas.enable': 'false' }
const CHOICES: readonly (readonly [string, Properties])[] = [
  ['Cast$Value', { spec: 'a:float64,b:int8' }],
  ['Cast$Key', { spec: 'a:string' }],
  ['InsertField$Value', { 'partition.field': 'a', 'offset.field': 'c' }],
  ['InsertField$Key', { 'topic.field': 'a' }],
  ['MaskField$Value', { fields: 'a,d' }],
  ['ReplaceField$Value', { renames: 'a:b,b:a' }],
  ['TimestampConverter$Value', { field: 'b', 'target.type': 'string', format: 'ss.SSS' }],
  ['ValueToKey', { fields: 'a,inner' }],
  ['ExtractField$Value', { field: 'inner' }],
  ['ExtractField$Key', { field: 'inner' }],
  ['HoistField$Value', { field: 'inner' }],
]

function createTransform([name, settings]: readonly [string, Properties]): Transform {
  const plugin = transformPlugins.find(({ className }) => className.endsWith(`.${name}`))!
  return plugin.create(settings, { warn: () => undefined }) as Transform
}

/** Shows the order of a map's entries and the types of its numbers. */
function describeValue(value: Value): unknown {
  if (!isMap(value)) return value
  return [...value].map(([key, item]) => [
    key,
    describeValue(item),
    getNumberHint(value, key)?.type,
  ])
}

/** Null stands for a plugin that keeps the values that it sees. */
function run(
  chain: readonly ((typeof CHOICES)[number] | null)[],
  json: string,
  changesInPlace: boolean,
) {
  const kept: Value[] = []
  const keeper: Transform = {
    apply: (record) => {
      kept.push(record.value)
      return record
    },
  }
  const converter = {
    className: 'json',
    instance: jsonConverterPlugin.create(JSON_SETTINGS, 'value'),
  }
  const transforms = chain.map((choice) => ({
    className: 'transform',
    instance: choice === null ? keeper : createTransform(choice),
  }))
  const plugins = { keyConverter: converter, valueConverter: converter, headerConverter: converter }
  const bytes = Buffer.from(json)
  const work = sinkWork({
    ...{ topic: 't', partition: 1, offset: 5, leaderEpoch: 0, timestampMs: 0 },
    ...{ timestampType: 'CreateTime', key: bytes, value: bytes, headers: [] },
  })

  const outcome = runStages(sinkStages({ ...plugins, transforms }, changesInPlace), work)
  const { key, value } = work.record!
  const result =
    outcome instanceof StageFailure ? outcome.error.message : [key, value].map(describeValue)
  return { result, kept: kept.map(describeValue), isSameMap: value === work.value.value }
}

it('copies no map between built-in transforms', () => {
  const chain = [CHOICES[0]!, CHOICES[2]!]
  expect(run(chain, '{"a":1}', true).isSameMap).toBe(true)
  expect(run(chain, '{"a":1}', false).isSameMap).toBe(false)
})

it('gives the same records whether maps are copied or changed in place', async () => {
  const number = fc.constantFrom('0', '1', '1.0', '2.5', '300', 'null', '"7"')
  const json = fc
    .tuple(number, number, number)
    .map(([a, b, c]) => `{"a":${a},"b":${b},"inner":{"b":${c},"a":${b}}}`)
  const chain = fc.array(fc.constantFrom(null, ...CHOICES), { maxLength: 6 })

  const property = fc.property(chain, json, (transforms, text) => {
    const { result, kept } = run(transforms, text, false)
    expect(run(transforms, text, true)).toMatchObject({ result, kept })
  })
  await fc.assert(property, { numRuns: 1000 })
})
