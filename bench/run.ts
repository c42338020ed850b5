import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { didYouMean } from '../src/base/nearest-name.ts'

/** These run `kafkette bench NAME` from a fresh build. */
const COMMANDS = {
  throughput: 'Produce or fetch throughput of a cluster, optionally against Apache Kafka',
  latency: 'Acknowledgement and end-to-end latency at a fixed rate',
  failover: 'Unavailability when a partition leader is killed under load',
  startup: 'Time until a new cluster acknowledges its first record',
  start: 'Alias of startup; a leading number is the number of runs',
}
/**
 * These are the scripts in this folder. A script's opening comment is its help, and gives its method.
 * The comment has a usage line, unless the script parses its options with commander.
 */
const SCRIPTS = {
  publish: 'Every published figure, for the manual and the README',
  fixture: 'Startup, reset, fork and memory of a test cluster',
  tests: 'Time of whole tests with kafkajs, Platformatic and librdkafka, including failures',
  suite: 'Time of the 50 tests of examples/order-service, against a running Apache Kafka',
  clients: "A production load from Kafka's Java clients, against Apache Kafka",
  recording: 'Cost of recording the requests of a command that only produces',
  bindings: 'Time until a Python, Java or Go test has its cluster',
  containers: 'Time until a container of kafkette containers is ready',
  partitions: 'Creating, listing and restarting many partitions on one broker',
  topics: 'CPU time of one k.produce to each of 100 and 1,000 replicated topics',
  recovery: 'Recovery of a large log after SIGKILL',
  groups: 'Time until a large consumer group is stable',
  connect: 'Steady-state throughput, memory and startup of Connect workers, against Java',
  connectors: 'CDC against Debezium and MongoDB Kafka Connector, and sinks against bare drivers',
  check: 'Time of kafkette connect check on 100 files',
  mirror: 'Startup, throughput and memory of MirrorMaker, against Apache Kafka',
  streams: 'Throughput, startup and heap of Kafka Streams applications, against Java',
  dashboard: 'Load time and responsiveness of the dashboard, and its cost in throughput',
  playground: 'Size, startup time, frame rate and memory of the playground page',
  security: 'Cost in throughput of 1,000 ACLs, or of this build against another',
  registry: 'Cost of the schema registry, its reload time, and the Avro converter against JSON',
  sim: 'Simulated schedules per minute',
  chaos: 'Schedules per CPU second, memory and exact replays of chaos --simulate',
  checks: 'Time of the four short checks of kafkette chaos, with and without old rows',
  hazards: 'Time of the data hazards of kafkette chaos --connector, for two tables',
  log: 'Micro-benchmark: appends to and reads from one partition log',
  wire: 'Micro-benchmark: message codecs and record batches',
}
/** These do not parse `--help`, and would run the benchmark instead. */
const WITHOUT_COMMANDER = new Set(
  'dashboard groups log registry security sim topics wire'.split(' '),
)
const ALL = { ...COMMANDS, ...SCRIPTS }
const LIST = Object.entries(ALL)
  .map(([name, description]) => `  ${name.padEnd(12)}${description}\n`)
  .join('')
const HINT = '`npm run bench NAME -- --help` gives the method and the options of a benchmark.\n'

const [name, ...args] = process.argv.slice(2)

if (name === undefined || name === '--help') {
  process.stdout.write(`Usage: npm run bench NAME -- [OPTIONS]\n\n${LIST}\n${HINT}`)
} else if (Object.hasOwn(SCRIPTS, name)) {
  const script = new URL(`${name}.ts`, import.meta.url)
  const help = args.includes('--help') || args.includes('-h') ? openingComment(script) : null
  if (help !== null) process.stdout.write(`${help}\n`)
  if (help === null || !WITHOUT_COMMANDER.has(name)) await import(script.href)
} else if (Object.hasOwn(COMMANDS, name)) {
  const { buildPackage, BUILT_MAIN } = await import('./support/contenders.ts')
  buildPackage()
  const runs = name === 'start' && /^\d+$/.test(args[0] ?? '') ? ['--runs'] : []
  process.argv = [process.execPath, fileURLToPath(BUILT_MAIN), 'bench', name, ...runs, ...args]
  await import(BUILT_MAIN.href)
} else {
  process.stderr.write(
    `Unknown benchmark "${name}"${didYouMean(name, Object.keys(ALL))}\n\n${LIST}`,
  )
  process.exitCode = 2
}

function openingComment(script: URL): string {
  const [comment = ''] = /^(\/\/.*\r?\n)+/.exec(readFileSync(script, 'utf8')) ?? []
  return comment.replaceAll(/^\/\/ ?/gm, '')
}
