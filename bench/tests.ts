// Measures whole tests on the built package, each in a new process.
//
// Each test starts three brokers with a topic of three partitions, starts a consumer, produces a
// record to each partition and waits for lag 0. Except for "plain", it then causes a failure, produces
// again and waits for lag 0 ("recover"). Finally it closes the consumer and stops the cluster.
//
//   leader       kills a partition leader that is not the group's coordinator
//   coordinator  kills the coordinator, which also leads a partition
//   member       kills a second member, which runs in another process
//
// "tuned" settings are k.clientConfig(client, { consumer: true }); "default" are the library's own.
// The figures are medians in ms, and exclude loading the libraries and starting the second member.
// librdkafka needs python3 with confluent-kafka.
import { execFile, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Command, Option } from 'commander'
import { buildPackage } from './support/contenders.ts'
import { median } from './support/figures.ts'
import { countOption } from './support/options.ts'
import { CONSUMERS } from './support/test-consumers.ts'
import type { Phases, BenchTestCase } from './support/test-once.ts'

const ONCE = join(import.meta.dirname, 'support/test-once.ts')

interface Options {
  readonly client: readonly BenchTestCase['client'][]
  readonly test: readonly BenchTestCase['test'][]
  readonly settings: readonly string[]
  readonly timing: readonly BenchTestCase['timing'][]
  readonly isolation: BenchTestCase['isolation']
  readonly runs: number
  readonly parallel: number
  readonly timeline?: true
}

const options = new Command('npm run bench tests --')
  .addOption(subset('--client', Object.keys(CONSUMERS)))
  .addOption(subset('--test', ['plain', 'leader', 'coordinator', 'member']))
  .addOption(subset('--settings', ['tuned', 'default']))
  .addOption(subset('--timing', ['fast', 'realistic']))
  .addOption(new Option('--isolation <kind>').choices(['inline', 'process']).default('inline'))
  .addOption(countOption('--runs <count>', 'runs of each combination', 3))
  .addOption(countOption('--parallel <count>', 'tests at a time, for those that mostly wait', 1))
  .option('--timeline', 'print the events and client requests of each run')
  .parse(process.argv.slice(3), { from: 'user' })
  .opts<Options>()

buildPackage()
const hasPython = spawnSync('python3', ['-c', 'import confluent_kafka']).status === 0
const clients = options.client.filter((name) => hasPython || !name.startsWith('librdkafka'))
if (clients.length < options.client.length) {
  process.stderr.write('Skipping librdkafka, because python3 cannot import confluent_kafka\n')
}

const { isolation, timeline: hasTimeline = false } = options
const rows = clients.flatMap((client) =>
  options.test.flatMap((test) =>
    options.settings.flatMap((settings) =>
      options.timing.map((timing) => {
        const runs: Phases[] = []
        return { client, test, settings, timing, runs }
      }),
    ),
  ),
)
// Each round visits every combination, so that a change in the machine's load affects them alike.
const queue = Array.from({ length: options.runs }, () => rows).flat()
await Promise.all(Array.from({ length: options.parallel }, work))
console.table(rows.map(({ runs, ...row }) => ({ ...row, ...summarize(runs) })))

async function work(): Promise<void> {
  for (let row = queue.shift(); row !== undefined; row = queue.shift()) {
    const { client, test, settings, timing } = row
    const isTuned = settings === 'tuned'
    const testCase: BenchTestCase = { client, test, isTuned, timing, isolation, hasTimeline }
    const args = ['--no-warnings', ONCE, JSON.stringify(testCase)]
    try {
      const { stdout, stderr } = await promisify(execFile)(process.execPath, args)
      process.stderr.write(stderr)
      row.runs.push(JSON.parse(stdout) as Phases)
    } catch (error) {
      const { stderr } = error as { readonly stderr: string }
      const reason = hasTimeline ? stderr : /^\w*Error.*/m.exec(stderr)?.[0]
      process.stderr.write(`${client} ${test} ${settings} ${timing} failed: ${reason}\n`)
    }
  }
}

function summarize(runs: readonly Phases[]): Record<string, number> {
  const medians = (['start', 'consume', 'recover', 'close', 'total'] as const).map(
    (phase) => [phase, Math.round(median(runs.map((run) => run[phase])))] as const,
  )
  const slowest = Math.round(Math.max(0, ...runs.map(({ total }) => total)))
  return { ...Object.fromEntries(medians), slowest, failed: options.runs - runs.length }
}

function subset(flag: string, choices: readonly string[]): Option {
  return new Option(`${flag} <names...>`).choices(choices).default(choices, 'all')
}
