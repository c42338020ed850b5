import { expect, it } from 'vitest'
import { applyRelease } from '../../../../connect/check/debezium/production-release.ts'
import type { JarResult } from '../../../../connect/check/jars/plugin-jars.ts'
import { FILE_SINK, POSTGRES, transforms, UNWRAP } from './check-files.ts'
import { jarOf, kindsOf, resolvedOf } from './rule-inputs.ts'

const CHANGES = 'io.debezium.transforms.ExtractChangedRecordState'
const debezium = (version: string | null) => jarOf({ className: 'io.debezium.Any', version })

it.each<[string, Record<string, JarResult>, string | undefined, ...string[]]>([
  ['no version is known', {}, undefined],
  ['the stated release has it', {}, '2.7'],
  ["the connector's jar is too old", { 'connector.class': debezium('2.1') }, undefined, 'invalid'],
  ['that jar has the stated release', { 'connector.class': debezium('2.7') }, '2.7'],
  ['that jar is of another vendor', { 'connector.class': jarOf({ version: '2.1' }) }, '2.7'],
  ['its own jar has it anyway', { 'transforms.t.type': debezium('2.1') }, undefined],
  [
    'only another jar has a version',
    { 'transforms.t.type': debezium(null), 'connector.class': debezium('3.0') },
    '2.7',
    'doubtful',
  ],
])("selects a transform's release if %s", (_, jars, version, ...expected) => {
  const resolved = resolvedOf(
    { ...FILE_SINK, ...transforms({ t: { type: CHANGES } }) },
    { jars: new Map(Object.entries(jars)) },
  )
  expect(kindsOf(applyRelease(resolved, version))).toEqual(expected)
})

it('marks the jars whose settings it has converted', () => {
  const jars = new Map([['connector.class', debezium('2.7')]])
  const result = applyRelease(
    resolvedOf({ ...POSTGRES, ...transforms({ t: { type: UNWRAP } }) }, { jars }),
    undefined,
  )
  expect([...result.jars.values()]).toMatchObject([{ isConverted: true }])
})
