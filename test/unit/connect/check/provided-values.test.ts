import { expect, it } from 'vitest'
import { hideProvidedValues } from '../../../../connect/check/provided-values.ts'
import { parseExactJson } from '../../../../src/base/exact-json.ts'
import { FILE_SINK } from './check-files.ts'
import { connectorOf, UNRESOLVED } from './rule-inputs.ts'

it('hides a provided value in texts and data, but not in the structure of a report', () => {
  const connector = connectorOf(
    { ...FILE_SINK, file: UNRESOLVED },
    { properties: { ...FILE_SINK, file: 'doubtful' } },
  )
  const exact = parseExactJson('1.50', true)
  const fixed = { name: 'doubtful', kind: 'doubtful', line: 1, setting: null, decoded: exact }
  const resultOf = (text: string) => ({
    ...fixed,
    message: text,
    data: { row: { [text]: [text] } },
  })

  expect(hideProvidedValues([resultOf('doubtful')], [connector])).toStrictEqual([
    resultOf(UNRESOLVED),
  ])
})
