// Question: how long does a broker take to serve again after SIGKILL, with ten GiB in its log directory?
// Method: one node as a process writes batches of 1 KiB records to several partitions, is killed at once after the last
// answer and started again; "serves" means that the leader of every partition answers ListOffsets, with all that was acked.
// The system's page cache stays, as it does when a process dies. Beside Apache Kafka where Java and Maven are.
// The session of the broker that was killed, for whose end a start has to wait, is 2 s.
// Run with `npm run bench recovery`, see `npm run bench recovery -- --help`.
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
/** The last version of Produce that names topics. */
const LAST_VERSION_WITH_NAMES = 12
/** Requests under way. */
const WRITERS = 3
/** Free space beyond what is written, for indexes and the rest of the machine. */
const SPARE = 1.2

const program = new Command('npm run bench recovery --')
  .description('Time until a broker serves again after SIGKILL.')
  .option('--gib <number>', 'how much is written', positiveInteger, 10)
  .option('--partitions <number>', 'to how many partitions', positiveInteger, 10)
  .option('--batch-kib <number>', 'size of a batch', positiveInteger, 64)
  .option('--no-kafka', 'without Apache Kafka')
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
    `error: ${tmpdir()} has ${Math.floor(freeGib)} GiB left, ${options.gib} GiB and some are needed; ` +
      'give less by --gib, or another place by TMPDIR',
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
    showProgress(`${contender.name}: writes ${Math.round(100 * done)} %`)
  })
  const writtenMs = performance.now()
  const before = Math.round(residentMib(server.process().pid))
  showProgress(`${contender.name}: recovers`)
  await server.process().stop('SIGKILL')
  const killedMs = performance.now()
  server.launch()
  await untilServed(server, topics)
  const servedMs = performance.now()
  const recovered = await endOffsets(admin, topics)
  if (recovered.some((offset) => offset !== records)) {
    throw new Error(
      `${contender.name}: ${records} records in each were acked, ends: ${recovered.join()}`,
    )
  }
  return {
    'write, s': rounded((writtenMs - fromMs) / 1000),
    'written, MiB': before,
    'start after SIGKILL, s': rounded((servedMs - killedMs) / 1000),
    'start after SIGKILL, CPU s': rounded(cpuMs(server.process().pid) / 1000),
    'started, MiB': Math.round(residentMib(server.process().pid)),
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
      const { body: answer } = await admin.request(produceApi, body, 1, {
        limits: { max: LAST_VERSION_WITH_NAMES },
      })
      const refused = answer.responses[0]?.partitionResponses.find(
        ({ errorCode }) => errorCode !== 0,
      )
      if (refused !== undefined) throw new Error(`a batch was refused with ${refused.errorCode}`)
    }
  }
  await Promise.all(Array.from({ length: WRITERS }, write))
  return rounds * inBatch
}
