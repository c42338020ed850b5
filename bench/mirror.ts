// Measures MirrorMaker from the built package.
//
// first-record: Each new process imports the package, starts two clusters with one broker each,
// calls `linkClusters`, and reads the first mirrored record from the target.
//
// throughput: `kafkette connect-mirror-maker` and Apache Kafka's MirrorMaker mirror the same topics
// between the same two Kafkette brokers. Their mm2.properties differ only in the cluster aliases,
// and leave the clients' batching and fetch settings at their defaults. Java has the JVM flags and
// heap of connect-mirror-maker.sh (-Xms256M -Xmx2G). In each pair of runs, both copy the same
// backlog from 8 partitions. Each process is suspended with SIGSTOP outside its own run, and the
// order alternates. A run fails unless every partition has exactly the source's record count. Rates
// are medians, and their ratio is the median over the pairs. Memory is the peak resident size over
// all runs, which is available only on Linux.
//
// outage: Kills the target broker under a running `kafkette connect-mirror-maker`, and adds a
// backlog to the source in four steps. It then restarts the broker and reads the remote topic, and
// fails if a record is missing. The flow is at least once, so it also counts the duplicates.
import { firstRecordTimes } from './mirror/first-record.ts'
import { RECORD_SIZES } from './mirror/mirror-bench.ts'
import { measureOutage } from './mirror/target-outage.ts'
import { compareThroughput } from './mirror/throughput.ts'
import { contenders } from './support/contenders.ts'
import { printFigures, type NamedFigures } from './support/figures.ts'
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
  const bySize = new Map<string, NamedFigures>()
  for (const size of RECORD_SIZES) {
    bySize.set(size.name, await measureOutage(distributions[0]!, size, options))
  }
  report(bySize)
}

function report(columns: ReadonlyMap<string, NamedFigures>): void {
  showProgress('')
  printFigures(columns)
}
