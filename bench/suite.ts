// Runs the 50 tests of examples/order-service on Kafkette and on Apache Kafka, in pairs whose
// first side alternates.
//
// Both sides have one broker, one vitest worker and the clients' default timing. Kafkette's figure is
// the wall time of vitest, including the start of a cluster for each file. Apache Kafka is already
// running, with group.initial.rebalance.delay.ms=0, and has run the suite once. Its figure is only the
// time of the tests, without starting vitest or loading the files. tools/suite-on-kafka.ts
// implements `k` there. The table shows medians.
//
// Needs Java 25 and Maven. Confluent's client is built on first use, with micromamba and g++.
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Command, Option } from 'commander'
import { ApacheKafka, LocalCluster } from '../fixture/launch/index.ts'
import { LaunchedProcess } from '../fixture/launch/process/launched-process.ts'
import { HOST, writeProperties } from '../fixture/launch/process/properties.ts'
import { removeDirectory, temporaryDirectory } from '../src/real/data-directory.ts'
import { findFreePort } from '../src/real/free-port.ts'
import { buildConfluentClient } from '../fixture/launch/confluent-client.ts'
import { compareSides } from './support/compared-figure.ts'
import { buildPackage, BUILT_MAIN } from './support/contenders.ts'
import { rounded } from './support/figures.ts'
import { jsonOption, printMeasurements, type Measurement } from './support/measurement.ts'
import { countOption } from './support/options.ts'
import { runRounds } from './support/pairs.ts'

const ROOT = join(import.meta.dirname, '..')
const CLIENTS = ['kafkajs', 'confluent', 'platformatic']
const TESTS = 50

interface Report {
  readonly numPassedTests: number
  readonly testResults: readonly { readonly startTime: number; readonly endTime: number }[]
}

interface Side {
  readonly name: string
  /** Returns the suite's time in seconds. */
  readonly run: (client: string) => Promise<number>
}

const options = new Command('npm run bench suite --')
  .addOption(new Option('--client <names...>').choices(CLIENTS).default(CLIENTS, 'all'))
  .addOption(countOption('--pairs <count>', 'runs on each side, for each client', 5))
  .addOption(jsonOption())
  .parse(process.argv.slice(3), { from: 'user' })
  .opts<{ readonly client: readonly string[]; readonly pairs: number; readonly json?: true }>()

const directory = temporaryDirectory()
const project = join(directory, 'order-service')
try {
  await createProject()
  printMeasurements(await compare(), options.json)
} finally {
  removeDirectory(directory)
}

/** Copies the example and the build. Other packages come from the checkout. */
async function createProject(): Promise<void> {
  buildPackage()
  symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'))
  cpSync(join(ROOT, 'examples/order-service'), project, { recursive: true })
  for (const name of ['dist', 'package.json']) {
    cpSync(join(ROOT, name), join(project, 'node_modules/kafkette', name), { recursive: true })
  }

  if (options.client.includes('confluent')) {
    const link = join(project, 'node_modules/@confluentinc/kafka-javascript')
    mkdirSync(dirname(link))
    symlinkSync(await buildConfluentClient(dirname(process.execPath)), link)
  }

  // A slow test on Apache Kafka is a result, not a failure.
  const alias = { 'kafkette/vitest': join(ROOT, 'tools/suite-on-kafka.ts') }
  const test = { alias, testTimeout: 60_000, server: { deps: { external: [ROOT] } } }
  writeFileSync(join(project, 'kafka.config.mjs'), `export default ${JSON.stringify({ test })}`)
}

async function compare(): Promise<readonly Measurement[]> {
  const kafka = (await ApacheKafka.find()).withProductionFlags()
  const properties = { 'transaction.state.log.min.isr': '1' }
  await using cluster = await LocalCluster.start(kafka, { properties })

  const url = `http://${HOST}:${await findFreePort(HOST)}`
  const settings = { 'kafkastore.bootstrap.servers': cluster.bootstrapServers, listeners: url }
  const file = writeProperties(join(directory, 'registry.properties'), settings)
  const main = fileURLToPath(BUILT_MAIN)
  await using registry = new LaunchedProcess([process.execPath, main, 'schema-registry', file])
  const isReady = (): Promise<boolean> =>
    fetch(url).then(
      ({ ok }) => ok,
      () => false,
    )
  await registry.waitUntil('start', isReady, { intervalMs: 100, timeoutMs: 60_000 })

  const env = { KAFKA_BOOTSTRAP_SERVERS: cluster.bootstrapServers, SCHEMA_REGISTRY_URL: url }
  const ours: Side = {
    name: 'Kafkette',
    run: async (client) => (await runSuite(client, 'vitest.config.mjs')).wallSeconds,
  }
  const theirs: Side = {
    name: kafka.name,
    run: async (client) => (await runSuite(client, 'kafka.config.mjs', env)).testSeconds,
  }
  await theirs.run('platformatic')

  const measurements: Measurement[] = []
  for (const client of options.client) measurements.push(await measure(client, ours, theirs))
  return measurements
}

async function measure(client: string, ours: Side, theirs: Side): Promise<Measurement> {
  const sides = [ours, theirs]
  const times = await runRounds(sides, options.pairs, async (side, pair) => {
    const seconds = await side.run(client)
    process.stderr.write(`${client}, pair ${pair + 1}: ${side.name} ${seconds} s\n`)
    return seconds
  })

  const figure = { id: `suite.${client}.time`, name: `a suite of ${TESTS} tests with ${client}` }
  return compareSides({ ...figure, unit: 's', better: 'lower' }, sides, times)
}

/** Throws unless every test passes. */
async function runSuite(
  client: string,
  config: string,
  variables: Readonly<Record<string, string>> = {},
): Promise<{ wallSeconds: number; testSeconds: number }> {
  const output = join(directory, 'report.json')
  const vitest = [join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run', `--config=${config}`]
  const flags = ['--maxWorkers=1', '--reporter=dot', '--reporter=json', `--outputFile=${output}`]
  const env = { ...process.env, ...variables, KAFKA_CLIENT: client, BROKERS: '1' }

  const startedMs = performance.now()
  await using run = new LaunchedProcess([process.execPath, ...vitest, ...flags], {
    cwd: project,
    env,
  })
  await run.succeeded()
  const wallMs = performance.now() - startedMs

  const { numPassedTests, testResults } = JSON.parse(readFileSync(output, 'utf8')) as Report
  if (numPassedTests !== TESTS) throw new Error(`Expected ${TESTS} tests, not ${numPassedTests}`)
  const testMs = testResults.reduce((sum, { startTime, endTime }) => sum + endTime - startTime, 0)
  return { wallSeconds: rounded(wallMs / 1000), testSeconds: rounded(testMs / 1000) }
}
