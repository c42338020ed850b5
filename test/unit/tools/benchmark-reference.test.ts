import { expect, it } from 'vitest'
import type { Results } from '../../../bench/published/results.ts'
import type { Measurement } from '../../../bench/support/measurement.ts'
import {
  benchmarkChart,
  benchmarkReference,
  ROWS,
  withFigures,
} from '../../../tools/benchmark-reference.ts'

function measurement(id: string, values = [300, 100, 200]): Measurement {
  const peer = { name: 'Apache Kafka 4.4.0', values: [100, 100, 100] }
  return { id, name: id, unit: 'MB/s', better: 'higher', values, peer }
}

function resultsOf(measurements: readonly Measurement[], busyShare: number | null = null): Results {
  return {
    format: 1,
    finishedAt: '',
    commit: 'abc',
    versions: { kafkette: '1.0.0', node: '26', java: '25', kafka: '4.4.0' },
    host: { cpu: 'a CPU', cores: 2, memoryBytes: 2 ** 30, os: 'Linux' },
    benchmarks: [{ args: ['suite'], method: 'A method.', busyShare, measurements }],
  }
}

const ALL = ROWS.map(({ id }) => measurement(id))

it("replaces only the README's figures, and puts the test suite first", () => {
  const readme = withFigures(
    '# Title\n\n## Figures\n\nstale\n\n## Limits\n\nkept\n',
    resultsOf(ALL),
  )

  expect(readme).toMatch(/^# Title\n\n## Figures\n\nThese medians.*\|\n\n## Limits\n\nkept\n$/s)
  expect(readme).toContain('--- |\n| A suite of 50 tests | 200 MB/s | 100 MB/s | 2 (1–3) |')
  expect(readme).not.toMatch(/stale|uncertain/)
})

it.each([
  ['a busy benchmark', {}, 0.2],
  ['a busy case', { isBusy: true }, null],
  ['a warm-up without a plateau', { isPlateau: false }, null],
])('marks a row as uncertain after %s', (_, doubt, busyShare) => {
  const results = resultsOf(ALL.with(0, { ...ALL[0]!, ...doubt }), busyShare)

  expect(benchmarkReference(results)).toMatch(/50 tests \(uncertain\).*A row is uncertain if/s)
  expect(benchmarkChart(results)).toContain('50 tests (uncertain)')
})

it('names a slow case that has no row', () => {
  const results = resultsOf([...ALL, measurement('a slow case', [50, 50, 50])])

  expect(benchmarkReference(results)).toContain('lowest ratios:\n\n- a slow case: 0.5')
})

it('rejects results that lack a row', () => {
  expect(() => benchmarkChart(resultsOf(ALL.slice(1)))).toThrow(`lacks ${ROWS[0]!.id}`)
})
