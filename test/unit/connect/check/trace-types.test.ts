import { expect, it } from 'vitest'
import { problemsOf } from '../../../../connect/check/trace-types.ts'
import { problemOf, sinkOf, traceOf } from './rule-inputs.ts'

it('keeps the problems up to the first error, and every exposure', () => {
  const harms = ['exposes', 'doubtful', 'fails', 'doubtful', 'exposes'] as const
  const problems = harms.map((harm, step) => problemOf({ harm, step }))
  expect(problemsOf(traceOf(sinkOf(), { problems })).map(({ step }) => step)).toEqual([0, 1, 2, 4])
})
