// `npm run docs:check` compares docs/reference/options.md, because that page needs typedoc.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { PUBLISHED_BENCHMARKS } from '../../../bench/published/benchmarks.ts'
import { readResults } from '../../../bench/published/results.ts'
import {
  benchmarkChart,
  benchmarkReference,
  withFigures,
} from '../../../tools/benchmark-reference.ts'
import { catalogueReference } from '../../../tools/catalogue-reference.ts'
import { causeReference } from '../../../tools/cause-reference.ts'
import { faultReference } from '../../../tools/fault-reference.ts'
import { findingReference } from '../../../tools/finding-reference.ts'
import { invariantReference } from '../../../tools/invariant-reference.ts'
import { metricReference } from '../../../tools/metric-reference.ts'
import { mutantReference } from '../../../tools/mutant-reference.ts'
import { transcriptReference } from '../../../tools/transcripts/transcript-reference.ts'

const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')

test.each<[string, () => string | Promise<string>]>([
  ['catalogue.md', catalogueReference],
  ['causes.md', causeReference],
  ['faults.md', faultReference],
  ['findings.md', findingReference],
  ['invariants.md', invariantReference],
  ['metric-names.md', metricReference],
  ['mutants.md', mutantReference],
  ['transcripts.md', transcriptReference],
])('docs/reference/%s is up to date (npm run generate)', async (name, generate) => {
  expect(read(`docs/reference/${name}`)).toBe(await generate())
})

test('the published figures are those of the results file (npm run generate)', () => {
  const results = readResults()

  expect(read('docs/reference/benchmarks.md')).toBe(benchmarkReference(results))
  expect(read('docs/pictures/benchmarks.svg')).toBe(benchmarkChart(results))
  expect(read('README.md')).toBe(withFigures(read('README.md'), results))
})

test('the results file has the benchmarks that npm run bench publish runs', () => {
  const measured = readResults().benchmarks.map(({ args }) => args)

  expect(measured).toEqual(PUBLISHED_BENCHMARKS.map(({ args }) => args))
})
