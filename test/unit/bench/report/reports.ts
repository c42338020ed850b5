import type { CaseResult, Report } from '../../../../bench/report/report.ts'

export function side(name: string, rates: readonly number[], latencyP99Ms = 1) {
  const figures = { latencyP99Ms, brokerRssMib: Number.NaN, generatorCpuPercent: 99 }
  const runs = rates.map((mbPerSecond) => ({ figures: { mbPerSecond, ...figures } }))
  return { name, runs, warmUp: { loadedMs: 2000, isPlateau: false, mbPerSecond: [1, 2] } }
}

/** Returns the report as it is after saving it as JSON. */
export function reportOf(
  cases: readonly CaseResult[],
  benchmark: Report['benchmark'] = 'throughput',
): Report {
  const environment = {
    cpu: 'cpu',
    cores: 2,
    memoryBytes: 1,
    os: 'os',
    node: '24',
    kafkette: '1',
    java: null,
  }
  const settings = { runs: 3, bootstrapServer: null, brokerProperties: {} }
  const report = { format: 1, benchmark, startedAt: '', environment, settings, cases }
  return JSON.parse(JSON.stringify(report)) as Report
}
