import { isUtf8 } from 'node:buffer'
import { isInternalTopic } from '../../broker/index.ts'
import { messageOf } from '../../src/base/errors.ts'
import { HIDDEN, type Redactor } from '../../src/base/redaction.ts'
import { systemMonotonicMs } from '../../src/real/system-timers.ts'
import { within } from '../../src/real/until.ts'
import { recordRowOf } from '../server/records/record-rows.ts'
import { isConnectSecret, isInternal } from '../../platform/history/service-topics.ts'
import type { TracedRecord } from '../model/trace.ts'
import { readBackwards, type LogRecord } from './log-files.ts'
import type { TracedLog } from './traced-logs.ts'
import type { TracedCluster } from './traced-cluster.ts'
import { isSecretName } from '../../src/base/secret-syntax.ts'
import { addConnectConfig } from './trace-secrets.ts'

const MAX_RECORDS = 5000
const MAX_READ_BYTES = 32 * 1024 * 1024
/** A registry in another process may not respond. */
const SCHEMAS_TIMEOUT_MS = 5000
/** Enough of a key or value to recognize a connector config. */
const CONNECT_PREFIX_BYTES = 64

export interface TraceRecords {
  /** The most important first: the newest records of every partition that the test wrote to. */
  readonly rows: readonly TracedRecord[]
  /** The number of older offsets that were not read. */
  readonly unread: number
  readonly notes: readonly string[]
}

interface Reading {
  readonly log: TracedLog
  readonly records: readonly LogRecord[]
  readonly unread: number
  readonly problem: string | null
}

/** Also teaches `secrets` the topics and connector configs, so call it before redacting anything. */
export async function readTraceRecords(
  cluster: TracedCluster,
  logs: readonly TracedLog[],
  secrets: Redactor,
): Promise<TraceRecords> {
  secrets.addTopics(logs.map(({ topic }) => topic))

  const { connect, registry } = cluster
  const services = new Set([...(connect?.ownTopics ?? []), registry?.components.topic])
  const isService = ({ topic }: TracedLog): boolean => services.has(topic) || isInternal(topic)
  const readable = logs.filter(({ topic }) => !isInternalTopic(topic))
  const readings = readLogs(
    cluster,
    readable.filter((log) => !isService(log)),
  )

  const configTopics = new Set<string>()
  for (const { log, records } of [...readings, ...readLogs(cluster, readable.filter(isService))]) {
    for (const { value } of records.filter(isConnectConfig)) {
      addConnectConfig(secrets, String(value))
      configTopics.add(log.topic)
    }
  }

  const ranked: { readonly row: TracedRecord; readonly rank: number }[] = []
  const deadlineMs = systemMonotonicMs() + SCHEMAS_TIMEOUT_MS
  const notes: string[] = []
  for (const { log, records, problem } of readings) {
    if (problem !== null) notes.push(`Records of ${log.id} are missing: ${problem}.`)
    if (configTopics.has(log.topic)) {
      notes.push(`The records of ${log.id} are left out, because they include connector configs.`)
      continue
    }

    const rows = await rowsOf(cluster, log, records, secrets, deadlineMs)
    ranked.push(...rows.map((row, age) => ({ row, rank: row.atMs < 0 ? MAX_RECORDS + age : age })))
  }

  return {
    rows: ranked.sort((a, b) => a.rank - b.rank).map(({ row }) => row),
    unread: readings.reduce((sum, { unread }) => sum + unread, 0),
    notes,
  }
}

function isConnectConfig({ key, value }: LogRecord): boolean {
  const startOf = (bytes: Buffer | null): string | null =>
    bytes?.toString('utf8', 0, CONNECT_PREFIX_BYTES) ?? null
  return isConnectSecret({ key: startOf(key), value: startOf(value) })
}

/** The logs that the test wrote to share the limits equally. The others share what is left. */
function readLogs(cluster: TracedCluster, logs: readonly TracedLog[]): readonly Reading[] {
  const left = { records: MAX_RECORDS, bytes: MAX_READ_BYTES }
  const shortestFirst = logs.toSorted((a, b) => a.end - a.start - (b.end - b.start))
  const { written = [], older = [] } = Object.groupBy(shortestFirst, (log) =>
    log.timeOf(log.end - 1) < 0 ? 'older' : 'written',
  )

  return [written, older].flatMap((peers) =>
    peers.map((log, index) => {
      const shares = peers.length - index
      const reading = readLog(cluster, log, left.records / shares, left.bytes / shares)
      left.records -= reading.records.length
      left.bytes -= reading.records.reduce((sum, record) => sum + sizeOf(record), 0)
      return reading
    }),
  )
}

function readLog(
  cluster: TracedCluster,
  log: TracedLog,
  maxRecords: number,
  maxBytes: number,
): Reading {
  const records: LogRecord[] = []
  let bytes = 0
  try {
    for (const record of readBackwards(cluster, log)) {
      if (records.length >= maxRecords || bytes >= maxBytes) {
        return { log, records, unread: record.offset + 1 - log.start, problem: null }
      }
      records.push(record)
      bytes += sizeOf(record)
    }
    return { log, records, unread: 0, problem: null }
  } catch (error) {
    return { log, records, unread: 0, problem: messageOf(error) }
  }
}

function sizeOf({ key, value, headers }: LogRecord): number {
  const parts = [key, value, ...headers.flatMap((header) => [header.key, header.value])]
  return parts.reduce((sum, part) => sum + (part?.length ?? 0), 0)
}

async function rowsOf(
  { registry, registryNode }: TracedCluster,
  { topic, partition, timeOf }: TracedLog,
  records: readonly LogRecord[],
  secrets: Redactor,
  deadlineMs: number,
): Promise<readonly TracedRecord[]> {
  const decoder = registry?.decoder(topic, registryNode) ?? null
  if (decoder !== null)
    await within({ timeoutMs: deadlineMs - systemMonotonicMs() }, decoder.load(records))

  return records.map(({ transaction, marker, markerOffset, ...record }) => {
    const headers = record.headers.map(({ key, value }) => ({
      key: secrets.redact(key),
      value: isSecretName(key) ? Buffer.from(HIDDEN) : value,
    }))
    return {
      ...recordRowOf(
        partition,
        { ...record, headers },
        { decoder, redact: (bytes) => redactBytes(secrets, bytes) },
      ),
      topic,
      leaderEpoch: record.leaderEpoch,
      atMs: timeOf(record.offset),
      settledMs: markerOffset === undefined ? undefined : timeOf(markerOffset),
      transaction,
      marker,
    }
  })
}

export function redactBytes(secrets: Redactor, bytes: Buffer): Buffer {
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1'
  return Buffer.from(secrets.redact(bytes.toString(encoding)), encoding)
}
