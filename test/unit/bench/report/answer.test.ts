import { expect, it } from 'vitest'
import { answerOf } from '../../../../bench/report/answer.ts'
import { htmlReport } from '../../../../bench/report/html-report.ts'
import { caseResult, type BenchRun } from '../../../../bench/report/report.ts'
import { textReport } from '../../../../bench/report/text-report.ts'
import { listWarnings } from '../../../../bench/report/warnings.ts'
import { reportOf, side } from './reports.ts'

/** The second side, if there is one, has a rate of 100 in every run. */
function casesOf(rates: readonly (readonly number[])[], isCompared: boolean) {
  return rates.map((own, index) =>
    caseResult({ name: 'abc'[index]!, settings: {} }, [
      side('A', own),
      ...(isCompared
        ? [
            side(
              'B',
              own.map(() => 100),
            ),
          ]
        : []),
    ]),
  )
}

function caseOf(name: string, run: BenchRun, settings = {}) {
  return caseResult({ name, settings }, [{ name: 'A', warmUp: null, runs: [run] }])
}

it.each([
  [[[5]], 'The throughput of A was 5 MB/s in one run.'],
  [[[5, 7, 6]], 'The throughput of A was 6 MB/s, the median of 3 runs from 5 to 7.'],
  [
    [
      [8, 10],
      [1, 3],
    ],
    'The throughput of A ranged from 2 MB/s (b) to 9 MB/s (a).',
  ],
  [
    [
      [2, 10],
      [1, 3],
    ],
    'to 6 MB/s (a), but the runs of these two cases overlap.',
  ],
  [[[Number.NaN]], 'The throughput of A is unavailable.'],
])('states the rates %j of one side', (rates, sentence) => {
  expect(answerOf(reportOf(casesOf(rates, false))).sentence).toContain(sentence)
})

it.each([
  [
    [[150, 250]],
    'A was better than that of B in each of 2 pairs of runs, with a ratio of 2 (1.5-2.5).',
  ],
  [[[50, 70]], 'A was worse than that of B'],
  [[[90, 300, 300]], 'no winner between A and B in 3 pairs of runs, with a ratio of 3 (0.9-3).'],
  [[[100.1, 150]], 'no winner'],
  [[[200, 200, Number.NaN]], 'no winner'],
  [[[200]], 'no winner between A and B in a single pair of runs'],
  [[[200], [300]], 'no winner between A and B in a single pair of runs for each of 2 cases'],
  [
    [
      [200, 200],
      [50, 50],
      [90, 130],
    ],
    'in 1 of 3 cases and worse in 1 (1 had no winner), with median ratios from 0.5 to 2.',
  ],
])('compares the rates %j with 100', (rates, sentence) => {
  expect(answerOf(reportOf(casesOf(rates, true))).sentence).toContain(sentence)
})

it.each([
  ['throughput', 'The p99 latency of A was 2 ms'],
  ['latency', 'The p99 end-to-end latency of A was 3 ms'],
  ['failover', 'The longest gap between acknowledgements of A was 4 ms'],
  ['startup', 'The time to the first acknowledgement of A was 5 ms'],
] as const)('chooses the figure of the %s benchmark at a fixed rate', (benchmark, sentence) => {
  const figures = {
    mbPerSecond: 1,
    latencyP99Ms: 2,
    endToEndP99Ms: 3,
    unavailableMs: 4,
    firstAckMs: 5,
  }
  const report = reportOf([caseOf('a', { figures }, { rate: 10 })], benchmark)

  expect(answerOf(report).sentence).toContain(sentence)
})

it('opens with the sentence, the warnings and, on the page, one chart', () => {
  const report = reportOf(casesOf([[150, 250]], true))

  expect(textReport(report)).toMatch(
    /^The throughput .*\n\nWARNING: The warm-up of A and B reached no plateau/,
  )
  expect(htmlReport(report)).toMatch(
    /<main>\n<p class="answer">The throughput .*\n<p class="warning">.*plateau.*\n<figure><svg.*\n<p>/,
  )
})

it('names the cases during which the machine was busy, and warns of no others', () => {
  const cases = [600, 10].map((otherMs) =>
    caseOf(`${otherMs} ms`, { figures: {}, machineLoad: { totalMs: 2000, otherMs, stealMs: 0 } }),
  )

  expect(listWarnings(reportOf(cases))).toEqual([
    expect.stringContaining('was busy during "600 ms": other work took 30% of its CPU time'),
  ])
  expect(listWarnings(reportOf(cases.slice(1)))).toEqual([])
})

it('warns of a skipped warm-up, an inaccurate link and a missed rate', () => {
  const link = {
    link: 'client',
    rttMs: 2,
    bitsPerSecond: null,
    measuredBitsPerSecond: null,
  } as const
  const slow = caseOf('a', { figures: { recordsPerSecond: 5 } }, { rate: 10 })
  const report = reportOf([{ ...slow, links: [{ ...link, measuredRttMs: 6 }] }])

  expect(
    listWarnings({ ...report, settings: { ...report.settings, maxWarmUpMs: 0 } }).join(),
  ).toMatch(/no warm-up.*configured link.*rate was not reached/)
})
