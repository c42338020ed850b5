// Measures the production load of the standard suite with Kafka's Java clients, which compress and
// decompress on the same cores as the brokers. The load generator of `kafkette bench` does neither.
//
// Each side has three brokers with TLS, and each run a new topic with 24 partitions and three replicas.
// One JVM with a 1 GiB heap serves both sides. In a run, two KafkaProducers send JSON values of 300
// bytes with 10,007 keys, and a KafkaConsumer is assigned every partition. The clients have default
// configs except for lz4 and TLS. The clock stops when the consumer has every record, and the run
// fails unless their count and checksum match.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { Command } from 'commander'
import { ApacheKafka } from '../fixture/launch/index.ts'
import { LaunchedProcess } from '../fixture/launch/process/launched-process.ts'
import { writeProperties } from '../fixture/launch/process/properties.ts'
import { removeDirectory, temporaryDirectory } from '../src/real/data-directory.ts'
import { openTopic } from './cluster/bench-topic.ts'
import { createTlsConfigs, PROMPT_DELETION } from './cluster/session.ts'
import { BenchCluster } from './cluster/target.ts'
import { batchValues } from './load/payload.ts'
import { compareSides } from './support/compared-figure.ts'
import { contenders } from './support/contenders.ts'
import { jsonOption, printMeasurements } from './support/measurement.ts'
import { countOption } from './support/options.ts'
import { runPairs, type PairCounts } from './support/pairs.ts'

const PROGRAM = fileURLToPath(new URL('clients/ClientLoad.java', import.meta.url))
const RECORD_BYTES = 300
const VALUES_BYTES = 1024 * 1024
const DURATION_MS = 5000
const TOPIC = { partitions: 24, replicationFactor: 3 }

const options = new Command('npm run bench clients --')
  .addOption(countOption('--warm-up <n>', 'pairs of runs that are not measured', 20))
  .addOption(countOption('--pairs <n>', 'measured pairs of runs', 5))
  .addOption(jsonOption())
  .parse(process.argv.slice(3), { from: 'user' })
  .opts<PairCounts & { readonly json?: true }>()

await using stack = new AsyncDisposableStack()
const directory = stack.adopt(temporaryDirectory(), removeDirectory)
const clients = stack.use(launchClients(await ApacheKafka.find()))
const results = createInterface(clients.child.stdout)[Symbol.asyncIterator]()
const targets = await startClusters()

const { runs, isPlateau } = await runPairs('Java clients', targets, options, runOnce)
const rates = runs.map((own) => own.map(({ rate }) => (rate * RECORD_BYTES) / 1e6))
const figure = {
  id: 'clients.production.rate',
  name: 'production load with Java clients',
  unit: 'MB/s',
  better: 'higher',
  isPlateau,
} as const
printMeasurements([compareSides(figure, targets, rates)], options.json)

function launchClients({ java, jars }: ApacheKafka): LaunchedProcess {
  const file = join(directory, 'values')
  const payload = { recordBytes: RECORD_BYTES, batchBytes: VALUES_BYTES }
  const values = batchValues({ ...payload, compression: 'none', content: 'json' })
  writeFileSync(file, Buffer.concat(values))

  const flags = ['-Xms1G', '-Xmx1G', '-Dorg.slf4j.simpleLogger.defaultLogLevel=error']
  const args = [file, String(RECORD_BYTES), String(DURATION_MS)]
  return new LaunchedProcess([java, ...flags, '-cp', join(jars, '*'), PROGRAM, ...args])
}

async function startClusters(): Promise<readonly BenchCluster[]> {
  const tls = await createTlsConfigs()
  const cluster = { brokers: TOPIC.replicationFactor, properties: PROMPT_DELETION, tls: tls.broker }
  const hooks = { signal: new AbortController().signal, progress: console.error }

  const started: BenchCluster[] = []
  for (const distribution of await contenders(true)) {
    const target = await BenchCluster.start(distribution, cluster, hooks, tls.client)
    started.push(stack.adopt(target, () => target.close()))
  }
  return started
}

function runOnce(target: BenchCluster): Promise<{ readonly rate: number }> {
  const file = writeProperties(join(directory, 'client.properties'), {
    ...target.security,
    'bootstrap.servers': target.bootstrapServers,
    'compression.type': 'lz4',
  })

  return target.withTopic(TOPIC, async (topic) => {
    await openTopic(target, topic, TOPIC.partitions)
    for (const each of targets) await each.untilQuiet()

    clients.child.stdin.write(`${topic} ${file}\n`)
    const line = await results.next()
    if (line.done === true) throw await clients.exited.then(() => clients.exitError())

    const [records, elapsedMs] = line.value.split(' ').map(Number)
    return { rate: (records! / elapsedMs!) * 1000 }
  })
}
