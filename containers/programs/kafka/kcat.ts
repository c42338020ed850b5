import { crc32 } from 'node:zlib'
import type { ContainerProgram, ProgramCall } from '../../model/program.ts'
import {
  KafkaError,
  type Admin,
  type Client,
  type ConsumerRecord,
  type ProducerRecord,
} from '../../../src/client/index.ts'
import { metadataCall } from '../../../src/client/network/metadata-call.ts'
import { Flags, splitPair } from '../flags.ts'
import { requireFile } from '../files.ts'
import { consumeForever, defineProgram, unsupported } from '../outcome.ts'
import { PRODUCER_DEFAULTS, sendAll, withClient } from './clients.ts'
import { readKcatConfig } from './kcat-config.ts'
import { formatFields, splitBytes, unescapeText } from './record-text.ts'

const OPTIONS = 'P C L G= J O s= r= b= t= p= D= K= k= H= c= m= F= X= z= o= f= l T Z e q v u'
/** Accepted only for a consumer without a limit, which reads nothing. */
const ENDLESS_ONLY = new Set('GJOsr')
const POLL_MS = 100
const TOPIC_ERRORS: Readonly<Record<string, string>> = {
  UNKNOWN_TOPIC_OR_PARTITION: 'Unknown topic or partition',
  LEADER_NOT_AVAILABLE: 'Leader not available (try again)',
}

export const kcat: ContainerProgram = defineProgram(async (call, outcome) => {
  const flags = new Flags(call.args, { program: 'kcat', options: OPTIONS })
  // Without a terminal, kcat is a producer by default.
  const mode = flags.given.findLast(({ name }) => 'PCLG'.includes(name))?.name ?? 'P'
  if (mode === 'P') outcome.change = 'records'

  const isEndless = 'CG'.includes(mode) && !flags.has('e') && limitOf(flags) === Infinity
  if (isEndless) return consumeForever(call, `kcat -${mode}`)
  const extra = flags.given.find(({ name }) => ENDLESS_ONLY.has(name))
  if (extra !== undefined) throw unsupported(`kcat -${extra.name}`)

  const topic = flags.value('t')
  if (topic === undefined && mode !== 'L') throw flags.usageError('-t is required')

  const config = readKcatConfig(call, flags)
  await withClient(call, config, async (client) => {
    if (mode === 'L' || topic === undefined) call.stdout(await listMetadata(client.admin(), topic))
    else if (mode === 'C') await consume(call, flags, client, topic)
    else await produce(call, flags, client, { topic, partitioner: config.partitioner })
  })
  return 0
})

function limitOf(flags: Flags): number {
  const count = flags.integer('c') ?? 0
  return count > 0 ? count : Infinity
}

/** As in kcat, naming a topic lets the broker create it. */
async function listMetadata(admin: Admin, topic: string | undefined): Promise<string> {
  const request = {
    topics: topic === undefined ? null : [{ name: topic }],
    allowAutoTopicCreation: true,
  }
  const { brokers, controllerId, topics } = (await admin.request(metadataCall(null).api, request))
    .body

  const [source] = brokers.map(({ nodeId, host, port }) => `${nodeId}: ${host}:${port}/${nodeId}`)
  const lines = [
    `Metadata for ${topic ?? 'all topics'} (from broker ${source}):`,
    ` ${brokers.length} brokers:`,
  ]
  for (const { nodeId, host, port } of brokers) {
    lines.push(
      `  broker ${nodeId} at ${host}:${port}${nodeId === controllerId ? ' (controller)' : ''}`,
    )
  }

  lines.push(` ${topics.length} topics:`)
  for (const { name, errorCode, partitions } of topics) {
    const error = errorCode === 0 ? null : new KafkaError(errorCode)
    const problem = error === null ? '' : ` Broker: ${TOPIC_ERRORS[error.code] ?? error.message}`
    lines.push(`  topic "${name}" with ${partitions.length} partitions:${problem}`)
    for (const { partitionIndex, leaderId, replicaNodes, isrNodes } of partitions) {
      lines.push(
        `    partition ${partitionIndex}, leader ${leaderId}, replicas: ${replicaNodes.join(',')}, isrs: ${isrNodes.join(',')}`,
      )
    }
  }
  return `${lines.join('\n')}\n`
}

async function produce(
  call: ProgramCall,
  flags: Flags,
  client: Client,
  { topic, partitioner }: { readonly topic: string; readonly partitioner: string },
): Promise<void> {
  const usesCrc = partitioner === 'consistent_random'
  if (!usesCrc && partitioner !== 'murmur2_random')
    throw unsupported(`the partitioner ${partitioner}`)

  const messages = readMessages(call, flags)
  const headers = flags.values('H').map((text) => {
    const [key, value = null] = splitPair(text, '=')
    return { key, value }
  })

  const producer = client.producer(PRODUCER_DEFAULTS)
  const count = (await producer.partitionsFor(topic)).partitions.length
  const fixed = flags.integer('p') ?? -1
  if (fixed >= count) throw flags.usageError(`partition ${fixed} of ${topic} does not exist`)

  const records = messages.map(({ key, value }) => {
    const hashed = usesCrc && key?.length ? crc32(key) % count : null
    return { topic, key, value, headers, partition: fixed < 0 ? hashed : fixed }
  })
  await sendAll(producer, records)
}

/** Without `-l`, each file is one message. Empty messages are skipped. */
function readMessages(call: ProgramCall, flags: Flags): Pick<ProducerRecord, 'key' | 'value'>[] {
  const fixedKey = flags.value('k') ?? null
  const files = flags.positionals.map((path) => requireFile(call, path))
  if (files.length > 0 && !flags.has('l')) {
    return files.filter(({ length }) => length > 0).map((value) => ({ key: fixedKey, value }))
  }
  if (files.length > 1) throw flags.usageError('-l takes only one file')

  const delimiter = unescapeText(flags.value('D') ?? '\n')
  const keyDelimiter = unescapeText(flags.value('K') ?? '')
  const limit = limitOf(flags)
  const orNull = (bytes: Buffer): Buffer | null =>
    bytes.length === 0 && flags.has('Z') ? null : bytes

  const messages = []
  let rest: Buffer | null = files[0] ?? call.stdin
  while (rest !== null && messages.length < limit) {
    const [line, next] = splitBytes(rest, delimiter)
    rest = next
    if (line.length === 0) continue
    if (flags.has('T')) call.stdout(line)

    const [key, value] = splitBytes(line, keyDelimiter)
    messages.push(
      value === null
        ? { key: fixedKey, value: line }
        : { key: orNull(key) ?? fixedKey, value: orNull(value) },
    )
  }
  return messages
}

async function consume(
  call: ProgramCall,
  flags: Flags,
  client: Client,
  topic: string,
): Promise<void> {
  const only = flags.integer('p') ?? -1
  const partitions = (await client.admin().describeTopics([topic]))
    .flatMap((each) => each.partitions.map(({ partition }) => ({ topic, partition })))
    .filter(({ partition }) => only < 0 || partition === only)
  if (partitions.length === 0)
    throw flags.usageError(`partition ${only} of ${topic} does not exist`)

  const consumer = client.consumer({ 'enable.auto.commit': 'false' })
  consumer.assign(partitions)
  const starts = await consumer.beginningOffsets(partitions)
  const ends = await consumer.endOffsets(partitions)
  const endOf = (partition: number): number => ends.get(`${topic}-${partition}`) ?? 0
  for (const each of partitions) {
    const start = starts.get(`${topic}-${each.partition}`) ?? 0
    consumer.seek(each, firstOffset(flags.value('o') ?? 'beginning', start, endOf(each.partition)))
  }

  const isAtEnd = (): boolean =>
    partitions.every((each) => (consumer.knownPosition(each) ?? -1) >= endOf(each.partition))
  let left = limitOf(flags)
  while (left > 0 && !(flags.has('e') && isAtEnd())) {
    const records = (await consumer.poll(POLL_MS)).slice(0, left)
    for (const record of records) call.stdout(formatRecord(flags, record))
    left -= records.length
  }
}

function firstOffset(text: string, start: number, end: number): number {
  if (text === 'beginning') return start
  if (text === 'end') return end
  if (!/^-?\d+$/.test(text)) throw unsupported(`kcat -o ${text}`)

  const offset = Number(text)
  return offset < 0 ? Math.max(start, end + offset) : Math.min(offset, end)
}

function formatRecord(flags: Flags, record: ConsumerRecord): Buffer {
  const keyDelimiter = flags.value('K')
  const format =
    flags.value('f') ??
    `${keyDelimiter === undefined ? '' : `%k${keyDelimiter}`}%s${flags.value('D') ?? '\n'}`
  const absent = flags.has('Z') ? 'NULL' : ''

  return formatFields(format, {
    s: record.value?.length ? record.value : absent,
    S: record.value?.length ?? -1,
    k: record.key?.length ? record.key : absent,
    K: record.key?.length ?? -1,
    T: record.timestampMs,
    h: record.headers.map(({ key, value }) => `${key}=${value?.toString() ?? 'NULL'}`).join(','),
    t: record.topic,
    p: record.partition,
    o: record.offset,
  })
}
