import { expect, it } from 'vitest'
import { reportCharts } from '../../../../bench/report/charts.ts'
import { htmlReport } from '../../../../bench/report/html-report.ts'
import { caseResult } from '../../../../bench/report/report.ts'
import { textReport } from '../../../../bench/report/text-report.ts'
import { reportOf, side } from './reports.ts'

const SIDES = [side('ours', [100, 400, 300], 2), side('theirs', [100, 100, 200], 8)]

it('pairs the runs, and orients every ratio so that above 1 is better', () => {
  expect(caseResult({ name: 'produce', settings: {} }, SIDES).ratios).toEqual({
    mbPerSecond: { median: 1.5, min: 1, max: 4 },
    latencyP99Ms: { median: 4, min: 4, max: 4 },
    brokerRssMib: null,
  })
})

it('prints the spread, unavailable figures and the reasons to doubt a result', () => {
  const text = textReport(reportOf([caseResult({ name: 'produce', settings: {} }, SIDES)]))
  expect(text).toMatch(/throughput \(MB\/s\) .* 300 \(100-400\) .* 100 \(100-200\) .* 1\.5 \(1-4\)/)
  expect(text).toMatch(/broker RSS \(MiB\) .* unavailable/)
  expect(text).toContain('ours: did not reach a plateau in 2 s of warm-up')
  expect(text).toContain('ours: the load generator used most of a core')
})

it('draws a curve for a list of values, and bars for the other cases', () => {
  const points = [1, 10].map((partitions) =>
    caseResult({ name: 'p', group: '', sweeps: ['partitions'], settings: { partitions } }, SIDES),
  )
  const others = ['a', 'b'].map((name) => caseResult({ name, settings: {} }, SIDES))
  const charts = reportCharts(reportOf([...points, ...others]))
  expect(charts.map(({ title }) => title)).toEqual([
    'latency p99 against throughput, by partitions',
    'throughput (MB/s)',
    'latency p99 (ms)',
    'throughput (MB/s) by partitions',
    'latency p99 (ms) by partitions',
  ])
  expect(charts.at(-1)!.svg.match(/<circle/g)).toHaveLength(4)
  expect(charts.map(({ svg }) => svg).join()).not.toMatch(/NaN|undefined|Infinity/)
})

it('shows a sweep as latency against throughput, with a line per side and other setting', () => {
  const cases = ['1', 'all'].flatMap((acks) =>
    [10, 1000].map((rate) => {
      const figures = { mbPerSecond: rate, recordsPerSecond: Math.min(rate, 500), latencyP99Ms: 7 }
      const sides = ['ours', 'theirs'].map((name) => ({ name, warmUp: null, runs: [{ figures }] }))
      return caseResult({ name: 'p', sweeps: ['acks', 'rate'], settings: { acks, rate } }, sides)
    }),
  )
  const { svg } = reportCharts(reportOf(cases))[0]!
  expect(svg.match(/<polyline/g)).toHaveLength(4)
  expect(svg).toContain('theirs, acks all, 1000: throughput (MB/s) 1,000, latency p99 (ms) 7')
  expect(textReport(reportOf(cases))).toMatch(/theirs +│ +all │ +\* 1000 │ +500 │ +7 │/)
})

it("gives each side's share of the bare loop, per round", () => {
  const result = caseResult(
    { name: 'p', settings: {} },
    SIDES,
    side('bare loop', [200, 400, 400], 1),
  )
  expect(textReport(reportOf([result]))).toMatch(/bare loop +│ +0.75 \(0.5-1\) │ +0.5 \(0.25-0.5\)/)
})

it('warns of a link that differs from its limits', () => {
  const link = { link: 'client', rttMs: 10, bitsPerSecond: 1e9, measuredRttMs: 10.2 } as const
  const [good, slow] = [0.99e9, 0.5e9].map((measuredBitsPerSecond) => {
    const heading = { name: 'p', settings: {}, links: [{ ...link, measuredBitsPerSecond }] }
    return textReport(reportOf([caseResult(heading, SIDES)]))
  })
  expect(good).toContain('measured RTT 10.2 ms, 990 Mbit/s\n')
  expect(slow).toContain('500 Mbit/s; warning')
})

it('shows the throughput of a case in one table, and on the page also in one chart', () => {
  const report = reportOf(
    [1, 777, 999].map((rate) => caseResult({ name: 'p', settings: {} }, [side('ours', [rate])])),
  )

  expect(textReport(report).match(/777/g)).toHaveLength(1)
  expect(htmlReport(report).match(/>777</g)).toHaveLength(2)
})

it('writes a page that loads nothing and treats names as text', () => {
  const name = '"><script src=x>&'
  const page = htmlReport(reportOf([caseResult({ name, settings: {} }, [side(name, [1], 1)])]))
  expect(page).toContain('&quot;&gt;&lt;script src=x&gt;&amp;')
  expect(page).toContain('<svg')
  expect(page).not.toMatch(/<(script|link|img)|url\(|@import/)
})
