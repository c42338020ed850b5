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
// order alternates. A run fails unless every partition has exactly the source's record count. The
// warm-up continues until the rates stop rising, for up to twice `--warm-up` pairs. Rates are
// medians, and their ratio is the median over the pairs. Memory is the peak resident size so far,
// which is available only on Linux, so that of the 1 KiB records includes the runs with 100 B.
//
// outage: Kills the target broker under a running `kafkette connect-mirror-maker`, and adds a
// backlog to the source in four steps. It then restarts the broker and reads the remote topic, and
// fails if a record is missing. The flow is at least once, so it also counts the duplicates.
import { firstRecordTimes } from './mirror/first-record.ts'
import { RECORD_SIZES } from './mirror/mirror-bench.ts'
import { measureOutage } from './mirror/target-outage.ts'
import { compareThroughput } from './mirror/throughput.ts'
import { contenders } from './support/contenders.ts'
import { jsonOption, printMeasurements, type Measurement } from './support/measurement.ts'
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
    countOption('--warm-up <n>', 'the least number of pairs that are not measured', 7),
    countOption('--pairs <n>', 'measured pairs of runs', 5),
    countOption('--tasks <n>', 'tasks.max', 1),
    countOption('--outage-seconds <n>', 'the duration of the outage', 40),
    jsonOption(),
  ],
)

const distributions = await contenders(names.includes('throughput'))
const measurements: Measurement[] = []
if (names.includes('first-record')) measurements.push(...firstRecordTimes(options.starts))
if (names.includes('throughput')) {
  measurements.push(...(await compareThroughput(distributions, options)))
}
for (const size of names.includes('outage') ? RECORD_SIZES : []) {
  measurements.push(...(await measureOutage(distributions[0]!, size, options)))
}
showProgress('')
printMeasurements(measurements, 'json' in options)
