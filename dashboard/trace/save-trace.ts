import type { FailedTest } from '../../fixture/base/test-trace.ts'
import { stripVTControlCharacters } from 'node:util'
import { requestRowOf } from '../server/api/rows.ts'
import { renderPage, replayPage } from '../server/page.ts'
import { shorten } from '../../platform/history/shorten.ts'
import type { Recording } from '../model/recording.ts'
import { failuresOf, isPolling } from '../model/request-filter.ts'
import { Recorder } from '../frames/recorder.ts'
import { RunFeed } from '../frames/run-feed.ts'
import { KEPT_PER_API, type RecordedRequest } from '../../platform/history/logs/request-log.ts'
import { writeTraceFile } from './trace-file.ts'
import { readTraceRecords } from './trace-records.ts'
import { createTraceRedactor } from './trace-secrets.ts'
import { StepWriter, type StepSources } from './trace-steps.ts'
import type { Observations, TracedCluster } from './traced-cluster.ts'
import { findLogs } from './traced-logs.ts'

const MIB = 1024 * 1024
const MAX_FILE_BYTES = 5 * MIB
/** The JSON size of each of the records, requests and steps. The first that fits is used. */
const PART_BYTES = [8 * MIB, 3 * MIB, MIB, 0]
const MAX_TEXT_LENGTH = 50_000
const MAX_NOTES = 20
/** Of each kind. Most tests take less than a second. */
const EVENTS_PER_SECOND = 40

interface Contents extends StepSources {
  readonly title: string
  readonly failure: string
  readonly diagnosis: string
  readonly unreadRecords: number
  readonly notes: readonly string[]
}

/** Implements `TestTrace.save`. */
export async function saveTrace(
  directory: string,
  { test, failure = '', diagnosis }: FailedTest,
  cluster: TracedCluster,
  observations: Observations,
): Promise<string> {
  const secrets = createTraceRedactor(cluster, observations.secrets)
  const records = await readTraceRecords(cluster, findLogs(cluster, observations), secrets)

  // A colour code or a cut inside a secret would keep it from being recognized.
  const clean = (text: string): string => secrets.redact(stripVTControlCharacters(text))
  const notes = [...describeGaps(cluster, observations), ...records.notes]
  const contents: Contents = {
    cluster,
    observations,
    secrets,
    title: shorten(clean(test || 'Failed test')).replaceAll(/\s+/g, ' '),
    failure: truncate(clean(failure)),
    diagnosis: truncate(clean(diagnosis)),
    records: records.rows,
    unreadRecords: records.unread,
    requests: secrets.redactAll(listRequests(cluster, observations)),
    notes: notes.slice(0, MAX_NOTES).map(clean).map(shorten),
  }

  let html = ''
  for (const partBytes of PART_BYTES) {
    html = renderPage(replayPage(contents.title, buildRecording(contents, partBytes)))
    if (Buffer.byteLength(html) <= MAX_FILE_BYTES) break
  }
  return writeTraceFile(directory, contents.title, html)
}

/** The test's requests, newest first, with times that count from its start. */
function listRequests(
  { history, events }: TracedCluster,
  { arrivals, startMs, samples }: Observations,
): readonly RecordedRequest[] {
  // A request with an unsupported version is known only from its event.
  const refusals = events
    .timed()
    .filter(({ event }) => event.kind === 'connection.refused' && 'api' in event.fields)
  const endMs = samples.at(-1)?.atMs ?? startMs

  return history.requests
    .kept()
    .toReversed()
    .flatMap((request) => {
      const isRefused =
        request.outcome === 'closed' && request.errors.includes('UNSUPPORTED_VERSION')
      const atMs = arrivals.get(request) ?? (isRefused ? refusals.pop()?.atMs : undefined)
      if (atMs === undefined || atMs < startMs) return []
      return { ...request, atMs: Math.min(atMs, endMs) - startMs }
    })
}

function describeGaps(
  { history, events, hasRequestLog }: TracedCluster,
  { startMs, wasThinned }: Observations,
): readonly string[] {
  const gap = history.describeGap()
  const deleted = events
    .timed()
    .flatMap(({ atMs, event: { kind, fields } }) =>
      atMs >= startMs && kind === 'controller.topic-deleted' ? String(fields['topic']) : [],
    )

  return [
    !hasRequestLog && 'Requests and steps are missing, because the option requestLog is false.',
    gap !== null && `Requests are missing, because ${gap}.`,
    history.requests.countEvicted({}) !== 0 &&
      `Only the last ${KEPT_PER_API} requests of each API and broker were kept.`,
    wasThinned && 'Some of the earlier steps were dropped to limit memory use.',
    deleted.length > 0 && `The records of deleted topics are missing: ${deleted.join(', ')}.`,
  ].filter((note) => note !== false)
}

function buildRecording(contents: Contents, partBytes: number): Recording {
  const { title, failure, diagnosis } = contents
  const records = takeBytes(contents.records, partBytes)
  const ranked = contents.requests.toSorted((a, b) => rankOf(b) - rankOf(a))
  const requests = takeBytes(ranked.map(requestRowOf), partBytes)

  const recorder = new Recorder({ patchBytes: partBytes }, new RunFeed(Infinity, EVENTS_PER_SECOND))
  if (partBytes > 0) new StepWriter({ ...contents, records }, recorder).write()

  const omittedRecords = contents.unreadRecords + contents.records.length - records.length
  const omitted = [
    omittedRecords > 0 && `up to ${omittedRecords} older records`,
    requests.length < ranked.length && `${ranked.length - requests.length} requests`,
    partBytes === 0 && 'all steps',
  ].filter((part) => part !== false)
  if (omitted.length > 0) {
    recorder.notes.push(
      `To stay within ${MAX_FILE_BYTES / MIB} MiB, the trace omits ${omitted.join(' and ')}.`,
    )
  }

  const outcome = {
    verdict: 'failed',
    summary: title,
    details: [],
    violationMs: null,
    timeline: [],
  }
  const trace = {
    failure,
    diagnosis,
    records: records.toSorted((a, b) => a.atMs - b.atMs || a.offset - b.offset),
    requests: requests.toReversed().sort((a, b) => a.atMs - b.atMs),
  }
  return { ...recorder.toRecording(outcome, contents.notes), trace }
}

/** Fetches and heartbeats are dropped first, and failed requests last. */
function rankOf(request: RecordedRequest): number {
  return failuresOf(request).length > 0 ? 2 : Number(!isPolling(request))
}

function takeBytes<Row>(rows: readonly Row[], maxBytes: number): readonly Row[] {
  let bytes = 0
  const end = rows.findIndex((row) => (bytes += Buffer.byteLength(JSON.stringify(row))) > maxBytes)
  return end < 0 ? rows : rows.slice(0, end)
}

function truncate(text: string): string {
  const excess = text.length - MAX_TEXT_LENGTH
  return excess > 0 ? `${text.slice(0, MAX_TEXT_LENGTH)}\n… ${excess} more characters` : text
}
