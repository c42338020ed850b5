// Measures how log size affects writing, reading and recovery from SIGKILL. One broker process
// receives batches of 1 KiB records. At each size it serves fetches from random offsets, is killed
// and is restarted, and then the same logs grow to the next size. Recovery is complete when
// ListOffsets succeeds for every partition, and includes a 2 s broker session. No acknowledged
// record may be missing. As in a process crash, the page cache is kept. Each write follows a start,
// so it includes the warm-up of the JIT compiler. A stall is the longest response time of
// ApiVersions requests that are sent during a step.
import { Command } from 'commander'
import { randomInt } from 'node:crypto'
import { statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import type { Admin } from '../src/client/index.ts'
import { fetchApi } from '../src/wire/messages/01-fetch.ts'
import { batchBaseOffset, writeBatch } from '../src/wire/record-batch.ts'
import type { Distribution } from '../fixture/launch/index.ts'
import { contenders } from './support/contenders.ts'
import { median, rounded } from './support/figures.ts'
import { adminOf, createServer, endOffsets, untilServed } from './support/measured-server.ts'
import { MeasuredSteps } from './support/measured-steps.ts'
import { positiveInteger } from './support/options.ts'
import { residentMib } from './support/process-figures.ts'
import { showProgress } from './support/progress.ts'
import { printCurve, sizeList, type CurvePoint } from './support/scaling-curve.ts'
import { StallProbe } from './support/stall-probe.ts'
import { BY_TOPIC_NAME, produce } from './cluster/bench-topic.ts'

const GIB = 1024 ** 3
const RECORD_BYTES = 1024
const TOPIC = 'filled'
/** The number of requests in flight. */
const WRITERS = 3
const FETCHES = 101
/** Required free space per byte written, which leaves room for indexes and other programs. */
const SPARE = 1.2

const program = new Command('npm run bench recovery --')
  .description('Measure writing, reading and recovery from SIGKILL as the logs grow.')
  .option('--gib <list>', 'total sizes of the logs in GiB', sizeList, [1, 2, 5, 10])
  .option('--partitions <number>', 'number of partitions', positiveInteger, 10)
  .option('--batch-kib <number>', 'batch size in KiB', positiveInteger, 64)
  .option('--no-kafka', 'measure Kafkette only')
  .option('--json', 'print the figures as JSON', false)
  .parse(process.argv.slice(3), { from: 'user' })
const options = program.opts<{
  gib: readonly number[]
  partitions: number
  batchKib: number
  kafka: boolean
  json: boolean
}>()

const { bavail, bsize } = statfsSync(tmpdir())
const freeGib = (bavail * bsize) / GIB
const neededGib = Math.max(...options.gib) * SPARE
if (freeGib < neededGib) {
  program.error(
    `error: ${tmpdir()} has ${Math.floor(freeGib)} GiB free, but ${Math.ceil(neededGib)} GiB are needed. ` +
      'Lower --gib, or set TMPDIR to a larger disk.',
  )
}
const recordsPerBatch = Math.max(1, options.batchKib - 1)
const value = Buffer.alloc(RECORD_BYTES, 'x')
const batch = writeBatch({
  records: Array.from({ length: recordsPerBatch }, () => ({ key: null, value })),
  timestampMs: Date.now(),
})
/** Each Produce request has one batch for every partition. */
const requestBytes = batch.length * options.partitions
const points: CurvePoint[] = []
for (const contender of await contenders(options.kafka)) points.push(...(await measure(contender)))
showProgress('')
printCurve(points, 'GiB', options.json)

async function measure(contender: Distribution): Promise<readonly CurvePoint[]> {
  const topics = [{ name: TOPIC, partitions: options.partitions, replicationFactor: 1 }]
  await using server = await createServer(contender)
  await using probe = new StallProbe()
  server.launch()
  await untilServed(server, [])
  await using admin = adminOf(server)
  await admin.createTopics(topics)
  await untilServed(server, topics)
  const curve: CurvePoint[] = []
  let requests = 0
  for (const size of options.gib) {
    const steps = new MeasuredSteps(`${contender.name}, ${size} GiB`, server, probe)
    const { figures } = steps
    const added = Math.ceil((size * GIB) / requestBytes) - requests
    const seconds = await steps.run('write', () => fill(admin, added))
    requests += added
    const endOffset = requests * recordsPerBatch
    figures['write, MB/s'] = Math.round((added * requestBytes) / 1e6 / seconds)
    figures['fetch from a random offset, median ms'] = await medianFetchMs(admin, endOffset)
    figures['memory after writing, MiB'] = Math.round(residentMib(server.process().pid))
    await server.process().stop('SIGKILL')
    await steps.start('start after SIGKILL', topics)
    figures['memory after restart, MiB'] = Math.round(residentMib(server.process().pid))
    const recovered = await endOffsets(admin, topics)
    if (recovered.some((offset) => offset !== endOffset)) {
      throw new Error(
        `${contender.name}: expected every log end offset to be ${endOffset}, but found ${recovered.join()}`,
      )
    }
    curve.push({ contender: contender.name, size, figures })
  }
  return curve
}

/** Each request fetches one batch, and checks that the batch contains the requested offset. */
async function medianFetchMs(admin: Admin, endOffset: number): Promise<number> {
  const timesMs: number[] = []
  while (timesMs.length < FETCHES) {
    const fetchOffset = randomInt(endOffset)
    const partition = randomInt(options.partitions)
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: batch.length }]
    const request = { maxWaitMs: 0, minBytes: 1, topics: [{ topic: TOPIC, partitions }] }
    const sentMs = performance.now()
    const { body } = await admin.request(fetchApi, request, 1, BY_TOPIC_NAME)
    timesMs.push(performance.now() - sentMs)
    const { records, errorCode } = body.responses[0]?.partitions[0] ?? {}
    const expected = fetchOffset - (fetchOffset % recordsPerBatch)
    if (records?.length !== batch.length || batchBaseOffset(records, 0) !== expected) {
      throw new Error(
        `Fetch at offset ${fetchOffset} did not return its batch (error code ${errorCode})`,
      )
    }
  }
  return rounded(median(timesMs))
}

async function fill(admin: Admin, requests: number): Promise<void> {
  const partitionData = Array.from({ length: options.partitions }, (_, index) => ({
    index,
    records: batch,
  }))
  let next = 0
  const write = async (): Promise<void> => {
    while (next < requests) {
      next += 1
      await produce(admin, 1, [{ name: TOPIC, partitionData }])
    }
  }
  await Promise.all(Array.from({ length: WRITERS }, write))
}
