// Measures simulation speed on one core. It runs the standard schedule (60 virtual seconds, three
// brokers, three controllers and some faults) with all checks on, first with one producer and one
// consumer, then with six clients and ten times the traffic. Rates use CPU time, including garbage
// collection threads, so other load on the machine does not affect them. It warms up first,
// because V8 needs about 60 schedules to compile the code.
//
//   npm run bench sim [SECONDS]
import { runPlan, standardPlan, type StandardClients } from '../scenarios/simulator/index.ts'
import { positiveInteger } from './support/options.ts'

const WARM_UP_RUNS = 80
const TARGET_SCHEDULES_PER_MINUTE = 600
const TARGET_VIRTUAL_SECONDS = 600

const seconds = positiveInteger(process.argv[3] ?? '20')
process.stdout.write('One producer and one consumer\n')
measure('native', TARGET_SCHEDULES_PER_MINUTE, TARGET_VIRTUAL_SECONDS)
process.stdout.write('Six clients\n')
measure('six')

function measure(clients: StandardClients, targetPerMinute?: number, targetVirtual?: number): void {
  let seed = 1
  for (; seed <= WARM_UP_RUNS; seed += 1) runPlan(standardPlan(seed, clients))
  const sum = { runs: 0, virtualMs: 0, events: 0 }
  const verdicts = new Map<string, number>()
  const fromMs = performance.now()
  const cpuFrom = process.cpuUsage()
  while (performance.now() - fromMs < seconds * 1000) {
    const { virtualMs, eventsRun, verdict } = runPlan(standardPlan(seed, clients))
    seed += 1
    sum.runs += 1
    sum.virtualMs += virtualMs
    sum.events += eventsRun
    verdicts.set(verdict, (verdicts.get(verdict) ?? 0) + 1)
  }
  const wallMs = performance.now() - fromMs
  const cpu = process.cpuUsage(cpuFrom)
  const tookMs = (cpu.user + cpu.system) / 1000
  console.table({
    'standard schedules per minute': row((sum.runs / tookMs) * 60_000, targetPerMinute),
    'virtual seconds per second': row(sum.virtualMs / tookMs, targetVirtual),
    'events per second': row((sum.events / tookMs) * 1000),
    'µs per event': row((tookMs * 1000) / sum.events),
    'events per schedule': row(sum.events / sum.runs),
    'memory, MB': row(process.memoryUsage().rss / 1e6),
  })
  const counts = [...verdicts].map(([verdict, count]) => `${count} ${verdict}`)
  process.stdout.write(
    `${sum.runs} schedules in ${(tookMs / 1000).toFixed(1)} s of CPU time (${(wallMs / 1000).toFixed(1)} s elapsed): ${counts.join(', ')}\n`,
  )
}

function row(measured: number, target?: number): Readonly<Record<string, number | string>> {
  const value = measured < 100 ? Number(measured.toFixed(2)) : Math.round(measured)
  if (target === undefined) return { measured: value, target: '', ratio: '' }
  return { measured: value, target, ratio: (measured / target).toFixed(2) }
}
