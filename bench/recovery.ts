// Measures how long a broker with a large log takes to recover from SIGKILL. One broker process
// receives batches of 1 KiB records, is killed right after the last response, and is restarted.
// Recovery is complete when ListOffsets succeeds for every partition, and includes a 2 s broker
// session. No acknowledged record may be missing. The page cache stays warm, as in a real crash.
//
//   npm run bench recovery -- --help
import { Command } from 'commander'
import { statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import type { Admin } from '../src/client/index.ts'
import { produceApi } from '../src/wire/messages/00-produce.ts'
import { writeBatch } from '../src/wire/record-batch.ts'
import type { Distribution } from '../chaos/process/distribution.ts'
import { contenders } from './support/contenders.ts'
import { printFigures, rounded, type Figures } from './support/figures.ts'
import { adminOf, createServer, endOffsets, untilServed } from './support/measured-server.ts'
import { positiveInteger } from './support/options.ts'
import { cpuMs, residentMib } from './support/process-figures.ts'
import { showProgress } from './support/progress.ts'

const GIB = 1024 ** 3
const RECORD_BYTES = 1024
const TOPIC = 'filled'
/** The last Produce version that identifies topics by name. */
const LAST_VERSION_WITH_NAMES = 12
/** The number of requests in flight. */
const WRITERS = 3
/** Required free space per byte written, which leaves room for indexes and other programs. */
const SPARE = 1.2

const program = new Command('npm run bench recovery --')
  .description('Measure how long a broker takes to recover from SIGKILL.')
  .option('--gib <number>', 'GiB of records to write', positiveInteger, 10)
  .option('--partitions <number>', 'number of partitions', positiveInteger, 10)
  .option('--batch-kib <number>', 'batch size in KiB', positiveInteger, 64)
  .option('--no-kafka', 'measure Kafkette only')
  .parse(process.argv.slice(3), { from: 'user' })
const options = program.opts<{
  gib: number
  partitions: number
  batchKib: number
  kafka: boolean
}>()

const { bavail, bsize } = statfsSync(tmpdir())
const freeGib = (bavail * bsize) / GIB
if (freeGib < options.gib * SPARE) {
  program.error(
    `error: ${tmpdir()} has ${Math.floor(freeGib)} GiB free, but ${Math.ceil(options.gib * SPARE)} GiB are needed. ` +
      'Lower --gib, or set TMPDIR to a larger disk.',
  )
}
const figures = new Map<string, Figures>()
for (const contender of await contenders(options.kafka)) {
  figures.set(contender.name, await measure(contender))
}
showProgress('')
printFigures(figures)

async function measure(contender: Distribution): Promise<Figures> {
  const { partitions } = options
  const topics = [{ name: TOPIC, partitions, replicationFactor: 1 }]
  await using server = await createServer(contender)
  server.launch()
  await untilServed(server, [])
  const fromMs = performance.now()
  await using admin = adminOf(server)
  await admin.createTopics(topics)
  await untilServed(server, topics)
  const records = await fill(admin, (done) => {
    showProgress(`${contender.name}: writing ${Math.round(100 * done)} %`)
  })
  const writtenMs = performance.now()
  const before = Math.round(residentMib(server.process().pid))
  showProgress(`${contender.name}: recovering`)
  await server.process().stop('SIGKILL')
  const killedMs = performance.now()
  server.launch()
  await untilServed(server, topics)
  const servedMs = performance.now()
  const recovered = await endOffsets(admin, topics)
  if (recovered.some((offset) => offset !== records)) {
    throw new Error(
      `${contender.name}: expected every log end offset to be ${records}, but found ${recovered.join()}`,
    )
  }
  return {
    'write, s': rounded((writtenMs - fromMs) / 1000),
    'memory after writing, MiB': before,
    'start after SIGKILL, s': rounded((servedMs - killedMs) / 1000),
    'start after SIGKILL, CPU s': rounded(cpuMs(server.process().pid) / 1000),
    'memory after restart, MiB': Math.round(residentMib(server.process().pid)),
  }
}

/** Returns how many records are in each partition. */
async function fill(admin: Admin, onProgress: (share: number) => void): Promise<number> {
  const { gib, partitions, batchKib } = options
  const value = Buffer.alloc(RECORD_BYTES, 'x')
  const inBatch = Math.max(1, batchKib - 1)
  const records = writeBatch({
    records: Array.from({ length: inBatch }, () => ({ key: null, value })),
    timestampMs: Date.now(),
  })
  const partitionData = Array.from({ length: partitions }, (_, index) => ({ index, records }))
  const body = { acks: -1, timeoutMs: 60_000, topicData: [{ name: TOPIC, partitionData }] }
  const rounds = Math.ceil((gib * GIB) / (records.length * partitions))
  let next = 0
  const write = async (): Promise<void> => {
    while (next < rounds) {
      next += 1
      onProgress(next / rounds)
      const { body: response } = await admin.request(produceApi, body, 1, {
        limits: { max: LAST_VERSION_WITH_NAMES },
      })
      const failed = response.responses[0]?.partitionResponses.find(
        ({ errorCode }) => errorCode !== 0,
      )
      if (failed !== undefined)
        throw new Error(`Produce failed with error code ${failed.errorCode}`)
    }
  }
  await Promise.all(Array.from({ length: WRITERS }, write))
  return rounds * inBatch
}
