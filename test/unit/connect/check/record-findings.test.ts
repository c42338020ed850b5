import { expect, it } from 'vitest'
import {
  reportObservations,
  type RecordObservation,
} from '../../../../connect/check/record-findings.ts'
import type { RecordTrace } from '../../../../connect/check/trace-types.ts'
import type { Settings } from './check-files.ts'
import {
  failureOf,
  kindsOf,
  messagesOf,
  problemOf,
  sinkOf,
  sourceOf,
  stepOf,
  UNRESOLVED,
  writtenBy,
} from './rule-inputs.ts'

const OPEN = { file: UNRESOLVED }
const WRITTEN = writtenBy(sourceOf())
const IN_CONVERTER = [problemOf({ setting: 'value.converter' })]

function reported(trace: RecordTrace, evidence: RecordObservation['evidence'] = 'every row') {
  reportObservations(trace.problems.map((problem) => ({ trace, problem, evidence })))
  return trace.connector
}

it.each<[string, Settings, Partial<RecordTrace>, string]>([
  ['quotes an unresolved value', OPEN, { problems: [problemOf({ message: UNRESOLVED })] }, 'note'],
  ['only looks unresolved', {}, { problems: [problemOf({ message: UNRESOLVED })] }, 'mismatch'],
  ['may depend on an unresolved value', OPEN, {}, 'doubtful'],
  ["may depend on the source's", {}, { written: writtenBy(sourceOf(OPEN)) }, 'doubtful'],
])('rates a problem that %s', (_, settings, parts, kind) => {
  expect(kindsOf(reported(failureOf(sinkOf(settings), parts)))).toEqual([kind])
})

it.each<[string, RecordTrace, RegExp]>([
  [
    'a step that passed',
    failureOf(sinkOf(), { steps: [stepOf(), stepOf(), stepOf({ message: 'bad' })] }),
    /^bad$/,
  ],
  [
    'a step with another error',
    failureOf(sinkOf(), { problems: [problemOf({ message: 'odd' })] }),
    /^odd$/,
  ],
  ['a sink', failureOf(sinkOf(), { written: WRITTEN }), /from "source" .*bad\. The sink reads/],
  [
    'a sink whose source has no name',
    failureOf(sinkOf(), { written: writtenBy(sourceOf({ name: '' })) }),
    /from "file"/,
  ],
  ["a sink's converter", failureOf(sinkOf(), { problems: IN_CONVERTER }), /: bad$/],
  ['a source', failureOf(sourceOf(), { disabledBy: 'a=b' }), /^every generated .*: bad$/],
  ['a further record', failureOf(sinkOf(), { isMain: false }), /: bad$/],
  [
    'an optional record',
    failureOf(sinkOf(), { isMain: false, disabledBy: 'a=b' }),
    /no such records with a=b$/,
  ],
])('describes the problem of %s', (_, trace, pattern) => {
  expect(messagesOf(reported(trace))).toMatch(pattern)
})

it('asks for a sample if only most rows fail', () => {
  expect(messagesOf(reported(failureOf(sinkOf()), 'most rows'))).toContain('to be sure')
})
