import { ConfigError, hasErrorCode } from '../../../src/base/errors.ts'
import type { Reservation } from '../../../src/real/memory-budget.ts'
import { monotonicMs } from '../../../src/real/system-timers.ts'
import { CODEC_NAMES } from '../../../src/base/codec-names.ts'
import {
  recordsOf,
  type Batch,
  type BatchRecord,
} from '../../../platform/history/records/batches.ts'
import type { RecordDecoder } from '../../../platform/history/records/record-decoder.ts'
import {
  PAGE_RECORDS,
  type FullRecord,
  type RecordPage,
  type RecordQuery,
  type RecordRow,
} from '../../model/records.ts'
import { PartitionScan, type Range } from './partition-scan.ts'
import { RecordMatcher } from './record-matcher.ts'
import { recordRowOf } from './record-rows.ts'
import { EARLIEST, LATEST, type TopicReader } from './topic-reader.ts'

/** After this time, a request returns the rows that it has, and the positions to continue from. */
const BROWSE_MS = 2000
/** A search returns sooner, because each response updates the page's progress bar. */
const SEARCH_MS = 400
const FULL_RECORD_COST = { perByte: 8, perHeader: 256 }

/** Merges the partitions by timestamp, and keeps the records of each in the order of its log. */
export async function browseRecords(
  reader: TopicReader,
  decoder: RecordDecoder | null,
  query: RecordQuery,
): Promise<RecordPage> {
  checkQuery(query)
  const { key, search = key, searchIn = key === undefined ? 'all' : 'exactKey' } = query
  const matcher = search === undefined ? null : new RecordMatcher(search, searchIn, decoder)
  const isBackward = (query.offset ?? query.timestampMs ?? key ?? query.after) === undefined
  const isCommittedOnly = query.committedOnly === true

  const { logs, ranges } = await findRanges(reader, query)
  const options = {
    reader,
    decoder,
    matcher,
    isBackward,
    isCommittedOnly,
    showsTransactions: query.transactions === true && !isCommittedOnly,
    windowOffsets: Math.ceil(PAGE_RECORDS / ranges.length),
  }
  const scans = ranges.map((range) => new PartitionScan(range, options))
  const rows = await mergeScans(
    scans,
    isBackward,
    query.search === undefined ? BROWSE_MS : SEARCH_MS,
  )

  const unfinished = scans.filter(({ remaining }) => remaining > 0)
  const positions =
    unfinished.map(({ partition, position }) => `${partition}:${position}`).join() || null
  const unreadable = [...reader.unreadable].sort(([a], [b]) => a - b)
  return {
    records: await reader.settle(rows),
    scanned: scans.reduce((sum, { scanned }) => sum + scanned, 0),
    remaining: scans.reduce((sum, { remaining }) => sum + remaining, 0),
    next: isBackward ? null : positions,
    older: isBackward ? positions : null,
    topicId: reader.topic.id,
    logs: logs.filter(({ partition }) => !reader.unreadable.has(partition)),
    unreadable: unreadable.map(([partition, reason]) => ({ partition, reason })),
    offline: unreadable.flatMap(([partition]) => (reader.leaderOf(partition) < 0 ? partition : [])),
    decodeError: matcher?.decodeError,
  }
}

/** Returns null if the log has no record at the offset. */
export async function readFullRecord(
  reader: TopicReader,
  decoder: RecordDecoder | null,
  query: { readonly partition: number; readonly offset: number },
  memory: Reservation,
): Promise<FullRecord | null> {
  checkQuery(query)
  const { partition, offset } = query
  const [batch] = await reader.fetch(partition, offset, 1).catch((error: unknown) => {
    if (hasErrorCode(error, 'OFFSET_OUT_OF_RANGE')) return []
    throw error
  })
  const record = batch && findRecord(batch, offset)
  if (batch === undefined || record === undefined) return null

  await memory.admit(costOf(record), { subject: 'The record', remedy: 'use a Kafka client' })
  await decoder?.load([record])
  const { header } = batch
  return {
    ...recordRowOf(partition, record, { decoder, isFull: true }),
    marker: record.marker,
    timestampType: header.timestampType === 1 ? 'LogAppendTime' : 'CreateTime',
    compression: CODEC_NAMES[header.codec] ?? 'unknown',
    leaderEpoch: header.partitionLeaderEpoch,
    producerId: header.producerId,
  }
}

function findRecord(batch: Batch, offset: number): BatchRecord | undefined {
  for (const record of recordsOf(batch)) if (record.offset === offset) return record
  return undefined
}

function costOf(record: BatchRecord): number {
  const { perByte, perHeader } = FULL_RECORD_COST
  return [record, ...record.headers].reduce(
    (sum, { key, value }) =>
      sum + perHeader + ((key?.length ?? 0) + (value?.length ?? 0)) * perByte,
    0,
  )
}

function checkQuery(query: Omit<RecordQuery, 'topic'>): void {
  for (const name of ['partition', 'offset', 'timestampMs'] as const) {
    const value = query[name] ?? 0
    if (!Number.isSafeInteger(value) || value < 0) {
      throw new ConfigError(`"${name}" must be a non-negative integer, not ${value}`)
    }
  }

  if (query.key !== undefined && query.search !== undefined) {
    throw new ConfigError('"key" and "search" cannot be combined')
  }
}

async function findRanges(
  reader: TopicReader,
  query: RecordQuery,
): Promise<{ readonly logs: RecordPage['logs']; readonly ranges: readonly Range[] }> {
  const after = parsePositions(query, 'after')
  const before = parsePositions(query, 'before')
  const since = parsePositions(query, 'since')
  const all = reader.topic.partitions.map(({ partition }) => partition)
  const partitions = (query.partition === undefined ? all : [query.partition]).filter(
    (partition) => (after ?? before)?.has(partition) ?? true,
  )

  const [starts, ends, firsts] = await Promise.all([
    reader.listOffsets(partitions, EARLIEST),
    reader.listOffsets(partitions, LATEST, query.committedOnly),
    after ??
      (query.timestampMs === undefined ? null : reader.listOffsets(partitions, query.timestampMs)),
  ])
  const logs = partitions
    .filter((partition) => !reader.unreadable.has(partition))
    .map((partition) => ({
      partition,
      start: starts.get(partition) ?? 0,
      end: ends.get(partition) ?? 0,
    }))

  const ranges = logs.flatMap(({ partition, start, end }) => {
    const first = firsts === null ? (query.offset ?? 0) : (firsts.get(partition) ?? end)
    const from = Math.max(start, first, since?.get(partition) ?? 0)
    const to = Math.min(end, before?.get(partition) ?? end)
    return from < to ? [{ partition, from, to }] : []
  })
  return { logs, ranges }
}

function parsePositions(
  query: RecordQuery,
  name: 'after' | 'before' | 'since',
): ReadonlyMap<number, number> | null {
  const text = query[name]
  if (text === undefined) return null

  const positions = new Map<number, number>()
  for (const pair of text.split(',')) {
    const [, partition, offset] = /^(\d{1,9}):(\d{1,15})$/.exec(pair) ?? []
    if (offset === undefined)
      throw new ConfigError(`"${name}" must be a list of partition:offset pairs`)
    positions.set(Number(partition), Number(offset))
  }
  return positions
}

async function mergeScans(
  scans: readonly PartitionScan[],
  isBackward: boolean,
  budgetMs: number,
): Promise<readonly RecordRow[]> {
  for (const scan of scans) await scan.read()

  const deadlineMs = monotonicMs() + budgetMs
  const rows: RecordRow[] = []
  while (rows.length < PAGE_RECORDS) {
    const scan = findNextScan(scans, isBackward)
    if (scan === null) break

    if (scan.hasRow) rows.push(scan.take())
    else if (monotonicMs() < deadlineMs) await scan.read()
    else break
  }
  return rows
}

function findNextScan(scans: readonly PartitionScan[], isBackward: boolean): PartitionScan | null {
  let next: PartitionScan | null = null
  for (const scan of scans) {
    if (scan.remaining === 0) continue
    next ??= scan
    const order = scan.timestampMs - next.timestampMs || scan.position - next.position
    if (isBackward ? order > 0 : order < 0) next = scan
  }
  return next
}
