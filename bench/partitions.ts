// Measures the cost of many partitions on one broker process: creating, using, restarting and
// deleting them. Each Produce, Fetch, ListOffsets and Metadata request covers every partition. A
// start is complete when ListOffsets succeeds for every partition. After SIGKILL, that includes a
// 2 s broker session.
// A stall is the longest response time of ApiVersions requests that are sent during a step.
import { setTimeout as sleep } from 'node:timers/promises'
import { Command } from 'commander'
import type { Admin } from '../src/client/index.ts'
import { fetchApi } from '../src/wire/messages/01-fetch.ts'
import { metadataApi } from '../src/wire/messages/03-metadata.ts'
import { writeBatch } from '../src/wire/record-batch.ts'
import type { Distribution } from '../fixture/launch/index.ts'
import { contenders } from './support/contenders.ts'
import { rounded, type NamedFigures } from './support/figures.ts'
import {
  adminOf,
  createServer,
  endOffsets,
  untilServed,
  type MeasuredTopic,
} from './support/measured-server.ts'
import { MeasuredSteps } from './support/measured-steps.ts'
import { positiveInteger } from './support/options.ts'
import { cpuMs, openFiles, residentMib } from './support/process-figures.ts'
import { showProgress } from './support/progress.ts'
import { printCurve, sizeList, type CurvePoint } from './support/scaling-curve.ts'
import { StallProbe } from './support/stall-probe.ts'
import { BY_TOPIC_NAME, produce } from './cluster/bench-topic.ts'

const IDLE_MS = 3000
const LISTS = 5
/** The number of partitions in one CreateTopics request, unless a topic has more. */
const PARTITIONS_PER_REQUEST = 1000
/** The controller accepts 10,000 records per request, and the topic itself takes one. */
const MAX_PER_TOPIC = 9999

const program = new Command('npm run bench partitions --')
  .description('Measure the time, memory and stalls of a broker as the partition count grows.')
  .option('--partitions <list>', 'total numbers of partitions', sizeList, [100, 1000, 10_000])
  .option('--per-topic <number>', 'partitions per topic', positiveInteger, 10)
  .option('--no-kafka', 'measure Kafkette only')
  .option('--json', 'print the figures as JSON', false)
  .parse(process.argv.slice(3), { from: 'user' })
const options = program.opts<{
  partitions: readonly number[]
  perTopic: number
  kafka: boolean
  json: boolean
}>()

if (options.perTopic > MAX_PER_TOPIC) {
  program.error(
    `error: --per-topic must be at most ${MAX_PER_TOPIC}, the limit of one CreateTopics request.`,
  )
}
const points: CurvePoint[] = []
for (const contender of await contenders(options.kafka)) {
  for (const size of options.partitions) {
    points.push({ contender: contender.name, size, figures: await measure(contender, size) })
  }
}
showProgress('')
printCurve(points, 'partitions', options.json)

async function measure(contender: Distribution, size: number): Promise<NamedFigures> {
  const { perTopic } = options
  const topics = Array.from({ length: Math.ceil(size / perTopic) }, (_, index) => ({
    name: `topic-${index}`,
    partitions: Math.min(perTopic, size - index * perTopic),
    replicationFactor: 1,
  }))
  await using server = await createServer(contender)
  await using probe = new StallProbe()
  const label = `${contender.name}, ${size} partitions`
  const steps = new MeasuredSteps(label, server, probe)
  const { figures } = steps
  server.launch()
  await untilServed(server, [])
  figures['memory without topics, MiB'] = Math.round(residentMib(server.process().pid))
  await using admin = adminOf(server)
  await steps.run('create', async () => {
    const topicsPerRequest = Math.ceil(PARTITIONS_PER_REQUEST / perTopic)
    let longestMs = 0
    for (let at = 0; at < topics.length; at += topicsPerRequest) {
      const sentMs = performance.now()
      await admin.createTopics(topics.slice(at, at + topicsPerRequest))
      longestMs = Math.max(longestMs, performance.now() - sentMs)
    }
    figures['slowest CreateTopics response, ms'] = rounded(longestMs)
    await untilServed(server, topics)
  })
  await steps.run('produce to each partition', () => writeEverywhere(admin, topics))
  await steps.run('fetch from each partition', () => readEverywhere(admin, topics))
  await steps.run('list offsets', () => endOffsets(admin, topics))
  await steps.run(`list ${LISTS} times`, async () => {
    for (let round = 0; round < LISTS; round += 1) await list(admin, size)
  })
  figures['memory with topics, MiB'] = Math.round(residentMib(server.process().pid))
  figures['open files'] = openFiles(server.process().pid)
  showProgress(`${label}: idle`)
  const idleFromMs = cpuMs(server.process().pid)
  await sleep(IDLE_MS)
  figures['idle, % CPU'] = rounded((100 * (cpuMs(server.process().pid) - idleFromMs)) / IDLE_MS)
  await steps.run('stop', () => server.process().stop('SIGTERM'))
  await steps.start('start after a clean shutdown', topics)
  figures['memory after restart, MiB'] = Math.round(residentMib(server.process().pid))
  await server.process().stop('SIGKILL')
  await steps.start('start after SIGKILL', topics)
  await steps.run('produce in a new leader epoch', () => writeEverywhere(admin, topics))
  await steps.run('delete', async () => {
    const names = topics.map(({ name }) => name)
    await admin.deleteTopics(names)
    // Kafkette delays this response until it has renamed the logs of these topics.
    await admin.request(metadataApi, {
      topics: names.map((name) => ({ name })),
      allowAutoTopicCreation: false,
    })
  })
  return figures
}

async function writeEverywhere(admin: Admin, topics: readonly MeasuredTopic[]): Promise<void> {
  const value = Buffer.from('one')
  const topicData = topics.map(({ name, partitions }) => ({
    name,
    partitionData: Array.from({ length: partitions }, (_, index) => ({
      index,
      records: writeBatch({ records: [{ key: null, value }], timestampMs: Date.now() }),
    })),
  }))
  await produce(admin, 1, topicData)
}

async function readEverywhere(admin: Admin, topics: readonly MeasuredTopic[]): Promise<void> {
  const { body } = await admin.request(
    fetchApi,
    {
      maxWaitMs: 0,
      minBytes: 1,
      topics: topics.map(({ name, partitions }) => ({
        topic: name,
        partitions: Array.from({ length: partitions }, (_, partition) => ({
          partition,
          fetchOffset: 0,
          partitionMaxBytes: 1024,
        })),
      })),
    },
    1,
    BY_TOPIC_NAME,
  )
  const empty = body.responses
    .flatMap((topic) => topic.partitions)
    .find(({ records }) => !records?.length)
  if (empty !== undefined)
    throw new Error(`Fetch returned no records (error code ${empty.errorCode})`)
}

async function list(admin: Admin, size: number): Promise<void> {
  const { body } = await admin.request(metadataApi, { topics: null })
  const found = body.topics.reduce((sum, topic) => sum + topic.partitions.length, 0)
  if (found < size)
    throw new Error(`Expected ${size} partitions in the metadata, but found ${found}`)
}
