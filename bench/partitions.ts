// Measures the cost of many partitions on one broker process: creating, listing, idling and
// restarting. Each partition gets one record, so its files are in use. A start is complete when
// ListOffsets succeeds for every partition. After SIGKILL, that includes a 2 s broker session.
//
//   npm run bench partitions -- --help
import { setTimeout as sleep } from 'node:timers/promises'
import { Command } from 'commander'
import type { Admin } from '../src/client/index.ts'
import { produceApi } from '../src/wire/messages/00-produce.ts'
import { metadataApi } from '../src/wire/messages/03-metadata.ts'
import { writeBatch } from '../src/wire/record-batch.ts'
import type { Distribution } from '../chaos/process/distribution.ts'
import { contenders } from './support/contenders.ts'
import { printFigures, rounded, type Figures } from './support/figures.ts'
import { adminOf, createServer, untilServed } from './support/measured-server.ts'
import { positiveInteger } from './support/options.ts'
import { cpuMs, openFiles, residentMib } from './support/process-figures.ts'
import { showProgress } from './support/progress.ts'

const IDLE_MS = 3000
const LISTS = 5
/** The number of topics in one CreateTopics request. */
const TOPICS_PER_REQUEST = 100
/** The last Produce version that identifies topics by name. */
const LAST_VERSION_WITH_NAMES = 12

const program = new Command('npm run bench partitions --')
  .description('Measure the time and memory that a broker needs for many partitions.')
  .option('--partitions <number>', 'total number of partitions', positiveInteger, 10_000)
  .option('--per-topic <number>', 'partitions per topic', positiveInteger, 10)
  .option('--no-kafka', 'measure Kafkette only')
  .parse(process.argv.slice(3), { from: 'user' })
const options = program.opts<{ partitions: number; perTopic: number; kafka: boolean }>()

const topics = Array.from(
  { length: Math.ceil(options.partitions / options.perTopic) },
  (_, index) => ({
    name: `topic-${index}`,
    partitions: Math.min(options.perTopic, options.partitions - index * options.perTopic),
    replicationFactor: 1,
  }),
)
const figures = new Map<string, Figures>()
for (const contender of await contenders(options.kafka)) {
  figures.set(contender.name, await measure(contender))
}
showProgress('')
printFigures(figures)

async function measure(contender: Distribution): Promise<Figures> {
  await using server = await createServer(contender)
  const figures: Record<string, number> = {}
  /** Records elapsed time and the broker's CPU time, which is more reliable on a busy machine. */
  const step = async (what: string, action: () => Promise<unknown>): Promise<void> => {
    showProgress(`${contender.name}: ${what}`)
    const fromCpuMs = cpuMs(server.process().pid)
    const fromMs = performance.now()
    await action()
    figures[`${what}, s`] = rounded((performance.now() - fromMs) / 1000)
    const usedMs = cpuMs(server.process().pid) - (Number.isNaN(fromCpuMs) ? 0 : fromCpuMs)
    if (!Number.isNaN(usedMs)) figures[`${what}, CPU s`] = rounded(usedMs / 1000)
  }
  const started = async (): Promise<void> => {
    server.launch()
    await untilServed(server, topics)
  }
  server.launch()
  await untilServed(server, [])
  figures['memory without topics, MiB'] = Math.round(residentMib(server.process().pid))
  await using admin = adminOf(server)
  await step('create', async () => {
    for (let at = 0; at < topics.length; at += TOPICS_PER_REQUEST) {
      await admin.createTopics(topics.slice(at, at + TOPICS_PER_REQUEST))
    }
    await untilServed(server, topics)
  })
  await step('produce to each partition', () => writeEverywhere(admin))
  await step(`list ${LISTS} times`, async () => {
    for (let round = 0; round < LISTS; round += 1) await list(admin)
  })
  figures['memory with topics, MiB'] = Math.round(residentMib(server.process().pid))
  figures['open files'] = openFiles(server.process().pid)
  showProgress(`${contender.name}: idle`)
  const idleFromMs = cpuMs(server.process().pid)
  await sleep(IDLE_MS)
  figures['idle, % CPU'] = rounded((100 * (cpuMs(server.process().pid) - idleFromMs)) / IDLE_MS)
  await step('stop', () => server.process().stop('SIGTERM'))
  await step('start after a clean shutdown', started)
  figures['memory after restart, MiB'] = Math.round(residentMib(server.process().pid))
  await server.process().stop('SIGKILL')
  await step('start after SIGKILL', started)
  return figures
}

async function writeEverywhere(admin: Admin): Promise<void> {
  const value = Buffer.from('one')
  const { body } = await admin.request(
    produceApi,
    {
      acks: -1,
      timeoutMs: 60_000,
      topicData: topics.map(({ name, partitions }) => ({
        name,
        partitionData: Array.from({ length: partitions }, (_, index) => ({
          index,
          records: writeBatch({ records: [{ key: null, value }], timestampMs: Date.now() }),
        })),
      })),
    },
    1,
    { limits: { max: LAST_VERSION_WITH_NAMES }, timeoutMs: 120_000 },
  )
  const responses = body.responses.flatMap((topic) => topic.partitionResponses)
  const failed = responses.find(({ errorCode }) => errorCode !== 0)
  if (failed !== undefined) throw new Error(`Produce failed with error code ${failed.errorCode}`)
}

async function list(admin: Admin): Promise<void> {
  const { body } = await admin.request(metadataApi, { topics: null })
  const found = body.topics.reduce((sum, topic) => sum + topic.partitions.length, 0)
  if (found < options.partitions)
    throw new Error(`Expected ${options.partitions} partitions in the metadata, but found ${found}`)
}
