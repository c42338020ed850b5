// Measures MirrorMaker: the time to the first record of two linked clusters, the throughput and
// memory of the dedicated process against Apache Kafka's, and its memory while the target is down.
//
//   npm run bench mirror -- [--only NAMES] [--quick] [--records N] [--pairs N] [--tasks N]
import { firstRecordTimes } from './mirror/first-record.ts'
import { RECORD_SIZES } from './mirror/mirror-bench.ts'
import { measureOutage } from './mirror/target-outage.ts'
import { compareThroughput } from './mirror/throughput.ts'
import { contenders } from './support/contenders.ts'
import { printFigures, type Figures } from './support/figures.ts'
import { countOption, parseMeasurements } from './support/options.ts'
import { showProgress } from './support/progress.ts'

const NAMES = ['first-record', 'throughput', 'outage']
const QUICK = { starts: 3, records: 200_000, warmUp: 1, pairs: 1, outageSeconds: 4 }

const { names, options } = parseMeasurements<typeof QUICK & { tasks: number }>(
  'mirror',
  NAMES,
  QUICK,
  [
    countOption('--starts <n>', 'new processes for the first record', 15),
    countOption('--records <n>', '100 B records per run; a quarter as many of 1 KiB', 1_000_000),
    countOption('--warm-up <n>', 'pairs of runs that are not measured', 5),
    countOption('--pairs <n>', 'measured pairs of runs', 5),
    countOption('--tasks <n>', 'tasks.max', 1),
    countOption('--outage-seconds <n>', 'the duration of the outage', 40),
  ],
)

const distributions = await contenders(names.includes('throughput'))
if (names.includes('first-record')) report(firstRecordTimes(options.starts))
if (names.includes('throughput')) report(await compareThroughput(distributions, options))
if (names.includes('outage')) {
  const bySize = new Map<string, Figures>()
  for (const size of RECORD_SIZES) {
    bySize.set(size.name, await measureOutage(distributions[0]!, size, options))
  }
  report(bySize)
}

function report(columns: ReadonlyMap<string, Figures>): void {
  showProgress('')
  printFigures(columns)
}
