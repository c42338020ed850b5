import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { BenchBaseline, type BaselineOptions } from '../../../../bench/baseline/baseline.ts'
import { simulateVerdicts } from '../../../../tools/simulated-verdicts.ts'
import { studentT } from '../../../../bench/baseline/student-t.ts'
import { caseResult, type CaseResult, type Report } from '../../../../bench/report/report.ts'
import { htmlReport } from '../../../../bench/report/html-report.ts'
import { textReport } from '../../../../bench/report/text-report.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-baseline-'))
afterAll(() => rmSync(directory, { recursive: true }))

const STEADY = [100, 101, 99]
const SETTINGS: CaseResult['settings'] = {
  payload: 'letters',
  keys: false,
  idempotent: false,
  tls: false,
  partitionsPerRequest: 1,
  consumers: 0,
  acks: 'all',
  rate: null,
  clientRttMs: null,
}

function caseOf(rates = STEADY, { name = 'a', settings = SETTINGS, p99 = STEADY } = {}) {
  const runs = rates.map((mbPerSecond, run) => ({
    figures: { mbPerSecond, latencyP99Ms: p99[run] },
  }))
  return caseResult({ name, settings: { ...settings } }, [{ name: 'ours', warmUp: null, runs }])
}

function reportOf(cases = [caseOf()], { environment = {}, settings = {} } = {}): Report {
  const machine = {
    cpu: 'cpu',
    cores: 2,
    memoryBytes: 1,
    os: 'os',
    node: '24',
    kafkette: '1',
    java: null,
  }
  const runs = cases[0]!.sides[0]!.runs.length
  return {
    format: 1,
    benchmark: 'throughput',
    startedAt: '',
    environment: { ...machine, ...environment },
    settings: { runs, bootstrapServer: null, brokerProperties: {}, ...settings },
    cases,
  }
}

function compare(
  saved: Report | string | Buffer,
  report: Report,
  options: Partial<BaselineOptions> = {},
) {
  const file = join(directory, 'baseline.json')
  writeFileSync(
    file,
    typeof saved === 'string' || Buffer.isBuffer(saved) ? saved : JSON.stringify(saved),
  )
  const baseline = new BenchBaseline({ files: [file], ...options })
  baseline.check(report)
  return baseline.compare(report)
}

it("matches the table of Student's t distribution", () => {
  const values = [1, 4, 5, 30].map((freedom) => studentT(0.01, freedom).toFixed(3))
  expect(values).toEqual(['31.821', '3.747', '3.365', '2.457'])
})

it.each([
  ['the same figures', caseOf(), 'pass'],
  ['a loss within the tolerance', caseOf([96, 97, 95]), 'pass'],
  ['a noisy gain', caseOf([300, 400, 500]), 'pass'],
  ['a noisy tail', caseOf(STEADY, { p99: [50, 100, 300] }), 'pass'],
  ['a loss of throughput', caseOf([85, 86, 84]), 'regression'],
  ['a longer tail', caseOf(STEADY, { p99: [200, 210, 190] }), 'regression'],
  ['noise that hides any loss', caseOf([50, 100, 200]), 'inconclusive'],
  ['a run without throughput', caseOf([100, 0, 100]), 'inconclusive'],
])('judges %s', (_, now, verdict) => {
  const report = reportOf([now])
  const baseline = compare(reportOf(), report)
  expect(baseline.verdict).toBe(verdict)
  const text = textReport({ ...report, baseline })
  expect(text).toMatch(new RegExp(`^${verdict}`, 'i'))
  expect(text + htmlReport({ ...report, baseline })).not.toMatch(/NaN|∞|Infinity/)
})

it('rarely raises a false alarm or passes a loss of 25%, however noisy the runs are', () => {
  for (const noise of [0.02, 0.1, 0.5]) {
    const scenario = { runs: 3, cases: 1, noise, drift: 0 }
    expect(simulateVerdicts({ ...scenario, loss: 0 }, 500).regression).toBeLessThanOrEqual(5)
    expect(simulateVerdicts({ ...scenario, loss: 0.25 }, 500).pass).toBeLessThanOrEqual(10)
  }
})

it('does not let a quiet baseline hide the noise of the current runs', () => {
  const scenario = { runs: 3, cases: 1, reports: 5, noise: 0.15, baselineNoise: 0.02, drift: 0 }
  expect(simulateVerdicts({ ...scenario, loss: 0.25 }, 1000).pass).toBeLessThanOrEqual(10)
})

const withSettings = (changes: CaseResult['settings']) =>
  reportOf([caseOf(STEADY, { settings: { ...SETTINGS, ...changes } })])
const TWO_CASES = reportOf([caseOf(), caseOf(STEADY, { name: 'b' })])
const OTHER_MACHINE = reportOf(undefined, { environment: { cores: 8 } })
const TEXT = JSON.stringify(reportOf())

it.each([
  ['', 'it is empty'],
  [TEXT.slice(0, -9), 'expected the standard output of "kafkette bench --json"'],
  [TEXT.replace('"format":1', '"format":2'), 'format is 2'],
  [{ ...reportOf(), cases: [] }, 'cases.0 is missing'],
  [TEXT.replace('"mbPerSecond":101', '"mbPerSecond":null'), 'has a run without mbPerSecond'],
  [TEXT.replace('"mbPerSecond":101', '"mbPerSecond":11'), 'does not match its runs'],
  [TEXT.replace('"runs":3', '"runs":4'), 'has 3 runs instead of 4'],
  [reportOf([caseOf(), caseOf()]), 'appears twice'],
  [reportOf([caseOf([100, 101])]), 'recorded with --runs 2'],
  [withSettings({ acks: '1' }), 'a: acks is 1 in the baseline, and all now'],
  [withSettings({ clientRttMs: 20 }), 'clientRttMs is 20 ms in the baseline, and not set now'],
  [reportOf([caseOf(STEADY, { name: 'b' })]), 'the case "a" is not in the baseline'],
  [TWO_CASES, 'case "b" would not run'],
  [OTHER_MACHINE, 'cores is 8 in the baseline'],
  [reportOf(undefined, { settings: { warmUpMs: 0 } }), 'warmUpMs is 0 s'],
  [reportOf(undefined, { settings: { brokerProperties: { x: '1' } } }), 'x is 1'],
  [reportOf(undefined, { settings: { bootstrapServer: 'a:1' } }), 'cluster is external'],
  [{ ...reportOf(), benchmark: 'failover' as const }, 'has a run without unavailableMs'],
])('rejects unusable baseline %#', (saved, message) => {
  expect(() => compare(saved, reportOf())).toThrow(message)
})

it('allows for the noise between several baselines', () => {
  const files = [80, 100, 120].map((level) => {
    const file = join(directory, `${level}.json`)
    const report = reportOf([caseOf([level, level + 1, level - 1])])
    writeFileSync(file, JSON.stringify({ ...report, startedAt: String(level) }))
    return file
  })
  const verdictOf = (some: readonly string[]) =>
    new BenchBaseline({ files: some }).compare(reportOf([caseOf([60, 61, 59])])).verdict
  expect([verdictOf(files.slice(1, 2)), verdictOf(files)]).toEqual(['regression', 'inconclusive'])
  expect(() => verdictOf(files.slice(1))).toThrow('one report, or at least 3')
  expect(() => verdictOf([...files, files[0]!])).toThrow('is the same measurement as')
})

it('rejects too few new runs', () => {
  expect(() => compare(reportOf(), reportOf([caseOf([1, 1])]))).toThrow('at least 3 runs')
})

it('notes the differences that the user accepts', () => {
  expect(compare(TWO_CASES, reportOf(), { isSubset: true }).notes).toEqual([
    'the case "b" was not run',
  ])
  expect(compare(OTHER_MACHINE, reportOf(), { ignoresMachine: true }).notes).toEqual([
    'cores is 8 in the baseline, and 2 now',
  ])
})

it("reads an earlier release's report, as PowerShell saves it", () => {
  const old = reportOf([caseOf(STEADY, { settings: { acks: 'all', rate: null } })])
  const saved = Buffer.from(`\uFEFF${JSON.stringify(old)}\r\n`, 'utf16le')
  const added = ['fetch with 1 connection', 'production load with lz4']
  const now = reportOf([caseOf(), ...added.map((name) => caseOf(STEADY, { name }))])
  expect(compare(saved, now)).toMatchObject({
    verdict: 'pass',
    notes: added.map(() => expect.stringContaining('was not compared')),
  })
  expect(() => compare(saved, withSettings({ tls: true }))).toThrow('tls is false')
  expect(() => compare(saved, withSettings({ payload: 'json' }))).toThrow('payload is letters')
})
