// Selects the evidence that involves one record, and describes it.
import type { Delivered } from './delivery.ts'
import type { RecordHistory } from './diagnose.ts'
import {
  fetchesOf,
  type Evidence,
  type Outcome,
  type ProduceEntry,
  type RequestEntry,
} from '../history/evidence.ts'
import { quote } from '../record-id.ts'
import type { FaultReport, RecordPosition, TimelineEntry } from '../report.ts'
import type { Target } from './target.ts'

/** A fault can cause a loss shortly after the record's last response, as an unreplicated kill does. */
const AFTERMATH_MS = 100
const HELD_MS = 2000
const MAX_LINES = 24

/** An index of a run's evidence for one target. */
export class EvidenceIndex {
  readonly #evidence: readonly Evidence[]
  readonly #target: Target
  readonly #produces = new Map<string, ProduceEntry[]>()

  constructor(evidence: readonly Evidence[], target: Target) {
    this.#evidence = evidence
    this.#target = target
    for (const entry of evidence) {
      if (entry.kind !== 'produce' || !target.covers(entry.topic)) continue
      for (const id of entry.records.flatMap((record) => target.sentIds(record))) {
        this.#produces.set(id, [...(this.#produces.get(id) ?? []), entry])
      }
    }
  }

  /** False if the IDs cannot be read in the Produce requests, as with a serialized field. */
  get isReadable(): boolean {
    const isOutput = (entry: Evidence): boolean =>
      entry.kind === 'produce' && this.#target.covers(entry.topic)
    return this.#produces.size > 0 || !this.#evidence.some(isOutput)
  }

  wasSentOnce(id: string): boolean {
    return this.#produces.get(id)?.length === 1
  }

  wasSent(id: string): boolean {
    return this.#produces.has(id)
  }

  /** For a record that has only some of its outputs, `missing` lists the topics of the others. */
  historyOf(
    record: Delivered & { readonly missing?: readonly string[] },
    aborted?: RecordPosition,
  ): RecordHistory {
    const { id, input, outputs, missing } = record
    const evidence = this.#evidence
    const isStored = ({ topic, partition, baseOffset, records }: ProduceEntry): boolean =>
      outputs.some(
        (each) =>
          isSamePartition(each, { topic, partition }) &&
          baseOffset >= 0 &&
          each.offset - baseOffset >= 0 &&
          each.offset - baseOffset < records.length,
      )
    const produces = [...new Set(this.#produces.get(id))].filter(
      (send) => missing === undefined || !isStored(send),
    )
    const commits = evidence
      .filter((entry) => entry.kind === 'commit')
      .filter((entry) => isSamePartition(entry, input) && entry.offset > input.offset)
      .filter(({ from = 0 }) => from <= input.offset)
    // An offset in a transaction can still be aborted, so a later send needs a later commit.
    const lastSendMs = produces.at(-1)?.atMs ?? 0
    const final = commits.findIndex(
      ({ error, isTransactional, atMs }) =>
        error === 'NONE' && (!isTransactional || atMs >= lastSendMs),
    )
    const ends = evidence.filter((entry) => entry.kind === 'end-txn')
    const transactionEnds = produces.flatMap(({ isTransactional, producerId, atMs }, index) => {
      const end = ends.find((each) => each.producerId === producerId && each.atMs >= atMs)
      const next = produces.slice(index + 1).find((each) => each.producerId === producerId)
      const isOwn = end !== undefined && end.atMs <= (next?.atMs ?? Infinity)
      return isTransactional && isOwn ? [end] : []
    })
    // Earlier deliveries had no effect, and would only make unrelated faults look suspicious.
    // A sink does not show when it stored a record, so any delivery may have had an effect.
    const sinkEffectMs = outputs.length > 0 && produces.length === 0 ? 0 : undefined
    const firstEffectMs = sinkEffectMs ?? (produces[0] ?? commits[final])?.atMs ?? Infinity
    const fetches = fetchesOf(evidence, input)
    const first = Math.max(
      0,
      fetches.findLastIndex(({ atMs }) => atMs <= firstEffectMs),
    )
    const sinceMs = fetches[first]?.atMs ?? 0
    // A zombie commits its transaction after the instance that has replaced it.
    const own = new Set(
      produces.map(({ producerId, atMs }) =>
        commits.find((each) => each.producerId === producerId && each.atMs >= atMs),
      ),
    )
    const shown = commits.filter((each, index) => final === -1 || index <= final || own.has(each))
    return {
      fetches: fetches.slice(first),
      abortedFetches: aborted === undefined ? [] : fetchesOf(evidence, aborted),
      produces,
      commits: shown.filter(({ atMs }, index) => atMs >= sinceMs || index === final),
      transactionEnds,
    }
  }

  /**
   * The requests of the histories, and the faults and elections that overlap them. `culprit` is the
   * number of the responsible fault, if that is known.
   */
  timelineOf(
    histories: ReadonlyMap<string, RecordHistory>,
    faults: readonly FaultReport[],
    culprit: number | undefined,
    {
      acceptedMs,
      acceptor = 'The service',
      exitsMs = [],
    }: { acceptedMs?: number; acceptor?: string; exitsMs?: readonly number[] } = {},
  ): { readonly timeline: readonly TimelineEntry[]; readonly suspects: readonly number[] } {
    const texts = new Map<Evidence, string>()
    for (const [id, history] of histories) {
      const { fetches, abortedFetches, produces, commits, transactionEnds } = history
      const requests = [...fetches, ...produces, ...commits, ...transactionEnds]
      for (const entry of abortedFetches) {
        texts.set(entry, this.#describe(entry, `the aborted copy of record ${quote(id)}`, id))
      }
      for (const entry of requests) {
        if (!texts.has(entry)) texts.set(entry, this.#describe(entry, `record ${quote(id)}`, id))
      }
    }
    const times = [...texts.keys()].flatMap((entry) =>
      'respondedMs' in entry ? [entry.atMs, entry.respondedMs ?? entry.atMs] : entry.atMs,
    )
    if (acceptedMs !== undefined) times.push(acceptedMs)
    const [fromMs, lastMs] = [Math.min(...times), Math.max(...times)]
    const suspectsUntil = (endMs: number): readonly FaultReport[] =>
      faults.filter(({ number, firedMs, endedMs }) =>
        culprit !== undefined
          ? number === culprit
          : firedMs !== null && firedMs <= endMs && (endedMs ?? Infinity) >= fromMs,
      )
    // A record that the application still held is lost when its process ends. A much later exit
    // matters only if no other fault can explain the loss.
    const heldMs = suspectsUntil(lastMs + AFTERMATH_MS).length > 0 ? HELD_MS : Infinity
    const exitMs = exitsMs.find((atMs) => atMs >= lastMs && atMs - lastMs <= heldMs)
    const toMs = (exitMs ?? lastMs) + AFTERMATH_MS
    const suspects = suspectsUntil(toMs)
    const numbers = suspects.map(({ number }) => number)
    const untilMs = Math.max(toMs, ...suspects.map(({ endedMs }) => endedMs ?? Infinity))
    const produces = [...histories.values()].flatMap((history) => history.produces)
    const isContext = (entry: Evidence): boolean => {
      if (entry.kind === 'action' && entry.fault !== null) return numbers.includes(entry.fault)
      if (entry.atMs < fromMs || entry.atMs > untilMs) return false
      if (entry.kind === 'log') return produces.some((each) => isSamePartition(each, entry))
      return entry.kind === 'action'
    }
    const timeline = this.#evidence.flatMap((entry) => {
      const text = 'text' in entry && isContext(entry) ? entry.text : texts.get(entry)
      return text === undefined ? [] : [{ atMs: entry.atMs, text }]
    })
    if (acceptedMs !== undefined) {
      const text = `${acceptor} accepts record ${quote([...histories.keys()][0] ?? '')}`
      timeline.splice(timeline.findLastIndex(({ atMs }) => atMs <= acceptedMs) + 1, 0, {
        atMs: acceptedMs,
        text,
      })
    }
    return { timeline: shorten(timeline), suspects: numbers }
  }

  #describe(entry: RequestEntry, record: string, id: string): string {
    switch (entry.kind) {
      case 'fetch': {
        const isolation = entry.isReadCommitted ? 'read_committed' : 'read_uncommitted'
        if (entry.isShare === true)
          return `ShareFetch acquires ${record} from ${entry.topic}-${entry.partition}`
        return `Fetch returns ${record} from ${entry.topic}-${entry.partition} (${isolation})`
      }
      case 'produce': {
        const index = entry.records.findIndex((each) => this.#target.sentIds(each).includes(id))
        const outcome =
          entry.acks === 0
            ? 'no response is expected'
            : describeOutcome(entry, `appended at offset ${entry.baseOffset + index}`)
        const target = `${entry.topic}-${entry.partition} on broker ${entry.broker}`
        return `Produce sends ${record} to ${target} (${producerSettings(entry)}): ${outcome}`
      }
      case 'commit': {
        if (entry.from !== undefined) {
          return `The share group acknowledges ${record}: ${describeOutcome(entry, 'accepted')}`
        }
        const api = entry.isTransactional ? 'TxnOffsetCommit' : 'OffsetCommit'
        const outcome = describeOutcome(entry, entry.isTransactional ? 'accepted' : 'committed')
        return `${api} of offset ${entry.offset} for ${entry.topic}-${entry.partition}: ${outcome}`
      }
      case 'end-txn':
        return `EndTxn: ${describeOutcome(entry, entry.isCommit ? 'committed' : 'aborted')}`
    }
  }
}

function describeOutcome({ error, isDelivered }: Outcome, success: string): string {
  if (error === null) return 'no response'
  if (error !== 'NONE') return `rejected with ${error}`
  return isDelivered ? success : `${success}, but the response is lost`
}

function producerSettings({ acks, producerId, isTransactional }: ProduceEntry): string {
  const kind = isTransactional ? 'transactional' : producerId < 0 ? 'not idempotent' : 'idempotent'
  return `acks=${acks === -1 ? 'all' : acks}, ${kind}`
}

function isSamePartition(
  a: Omit<RecordPosition, 'offset'>,
  b: Omit<RecordPosition, 'offset'>,
): boolean {
  return a.topic === b.topic && a.partition === b.partition
}

/** Keeps the start and the end of a long timeline. */
export function shorten(timeline: readonly TimelineEntry[]): readonly TimelineEntry[] {
  const omitted = timeline.length - MAX_LINES
  if (omitted <= 1) return timeline
  const atMs = timeline[MAX_LINES / 2]?.atMs ?? 0
  return timeline.toSpliced(MAX_LINES / 2, omitted, { atMs, text: `(${omitted} more entries)` })
}
