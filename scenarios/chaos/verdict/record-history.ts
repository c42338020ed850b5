// Selects the evidence that involves one record, and describes it.
import type { EffectEntry, EvidenceEntry } from '../history/evidence.ts'
import {
  fetchesOf,
  generationOf,
  isSamePartition,
  logOffsetOf,
  type RequestOutcome,
  type ProduceEntry,
  type RequestEntry,
  type ResetEntry,
} from '../../../failures/history/journal/index.ts'
import type { History } from '../history/history.ts'
import { quote, type Item } from '../record-id.ts'
import type { RecordPosition } from '../report.ts'
import type { Delivered, Missing } from './delivery.ts'
import type { RecordRequests } from '../../../failures/causes/index.ts'
import { isGeneratedId, listGeneratedIds, type OutputTarget } from './target.ts'

/** How many records are examined to learn what the application usually does. */
export const SAMPLE_RECORDS = 100

/** A record in a Produce request. Its offset is valid only if the request has succeeded. */
export type Copy = Item & { readonly send: ProduceEntry }

export interface RecordHistory extends RecordRequests {
  /** In a simulation, the statements, file writes and HTTP calls that have its ID. */
  readonly effects: readonly EffectEntry[]
}

export class EvidenceIndex {
  readonly #evidence: readonly EvidenceEntry[]
  readonly #copies = new Map<string, Copy[]>()
  readonly #histories = new Map<Delivered, RecordHistory>()
  /** False if the IDs cannot be read in the Produce requests, as with an unknown schema. */
  readonly isReadable: boolean

  constructor(
    { events, contents }: History,
    target: OutputTarget,
    isOwn = (send: ProduceEntry, _id: string): boolean => target.covers(send.topic),
  ) {
    const sends = events.filter((entry) => entry.kind === 'produce')
    for (const send of sends) {
      const { topic, partition, baseOffset, records } = send
      for (const [index, sent] of records.entries()) {
        const record = contents.decoders?.get(topic)?.(sent) ?? sent
        const copy = { ...record, topic, partition, offset: baseOffset + index, send }
        for (const id of target.sentIds(record).filter((each) => isOwn(send, each)))
          this.#copies.set(id, [...this.copiesOf(id), copy])
      }
    }

    this.#evidence = events
    this.isReadable = this.#copies.size > 0 || !sends.some(({ topic }) => target.covers(topic))
  }

  copiesOf(id: string): readonly Copy[] {
    return this.#copies.get(id) ?? []
  }

  wasSent(id: string): boolean {
    return this.#copies.has(id)
  }

  /** For a record that has only some of its outputs, `missing` lists the topics of the others. */
  historyOf(record: Delivered & Partial<Missing>, aborted?: RecordPosition): RecordHistory {
    const history = this.#histories.get(record) ?? this.#select(record)
    this.#histories.set(record, history)
    return aborted ? { ...history, abortedFetches: fetchesOf(this.#evidence, aborted) } : history
  }

  #select({ id, input, outputs, missing }: Delivered & Partial<Missing>): RecordHistory {
    const evidence = this.#evidence
    const isStored = ({ topic, partition, baseOffset, records }: ProduceEntry): boolean =>
      outputs.some(
        (each) =>
          isSamePartition(each, { topic, partition }) &&
          baseOffset >= 0 &&
          each.offset - baseOffset >= 0 &&
          each.offset - baseOffset < records.length,
      )
    const produces = [...new Set(this.copiesOf(id).map(({ send }) => send))].filter(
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
    const effects = evidence
      .filter((entry) => entry.kind === 'effect')
      .filter(({ data }) => hasId(data, id))
    const firstRequestMs = (produces[0] ?? commits[final])?.atMs ?? Infinity
    const firstEffectMs = sinkEffectMs ?? Math.min(firstRequestMs, effects[0]?.atMs ?? Infinity)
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
      abortedFetches: [],
      produces,
      commits: shown.filter(({ atMs }, index) => atMs >= sinceMs || index === final),
      transactionEnds,
      effects,
      reset:
        missing === undefined ? undefined : this.#findReset(input, fetches.at(-1), commits[final]),
    }
  }

  /** The reset that skipped a record between its last delivery and its commit. */
  #findReset(
    input: RecordPosition,
    fetch?: EvidenceEntry,
    commit?: EvidenceEntry,
  ): ResetEntry | undefined {
    const evidence = this.#evidence
    // After a destruction, a commit of the former position can precede the reset.
    const end = generationOf(input.offset) > 0 ? undefined : commit

    return evidence
      .slice(fetch && evidence.indexOf(fetch), end && evidence.indexOf(end))
      .filter((entry) => entry.kind === 'reset')
      .find((entry) => isSamePartition(entry, input) && entry.offset > input.offset)
  }

  /** The lines of a timeline for the histories, which are given by record ID. */
  describe(histories: ReadonlyMap<string, RecordHistory>): ReadonlyMap<EvidenceEntry, string> {
    const texts = new Map<EvidenceEntry, string>()
    for (const [id, history] of histories) {
      const { fetches, abortedFetches, produces, commits, transactionEnds } = history
      if (history.reset !== undefined) texts.set(history.reset, describeReset(history.reset))
      const requests = [...fetches, ...produces, ...commits, ...transactionEnds]
      for (const entry of abortedFetches) {
        texts.set(entry, this.#describe(entry, `the aborted copy of record ${quote(id)}`, id))
      }
      for (const entry of requests) {
        const site = entry.kind !== 'fetch' && entry.site !== undefined ? ` [${entry.site}]` : ''
        if (!texts.has(entry))
          texts.set(entry, this.#describe(entry, `record ${quote(id)}`, id) + site)
      }
      for (const entry of history.effects) texts.set(entry, entry.description)
    }
    return texts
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
        const copy = this.copiesOf(id).find(({ send }) => send === entry)
        const outcome =
          entry.acks === 0
            ? 'no response is expected'
            : describeOutcome(entry, `appended at offset ${copy?.offset}`)
        const target = `${entry.topic}-${entry.partition} on broker ${entry.broker}`
        return `Produce sends ${record} to ${target} (${producerSettings(entry)}): ${outcome}`
      }
      case 'commit': {
        if (entry.from !== undefined) {
          return `The share group acknowledges ${record}: ${describeOutcome(entry, 'accepted')}`
        }
        const api = entry.isTransactional ? 'TxnOffsetCommit' : 'OffsetCommit'
        const outcome = describeOutcome(entry, entry.isTransactional ? 'accepted' : 'committed')
        return `${api} of offset ${logOffsetOf(entry.offset)} for ${entry.topic}-${entry.partition}: ${outcome}`
      }
      case 'end-txn':
        return `EndTxn: ${describeOutcome(entry, entry.isCommit ? 'committed' : 'aborted')}`
    }
  }
}

/** A generated ID is long enough to be found inside a word, as it is in an output. */
function hasId(text: string, id: string): boolean {
  if (isGeneratedId(id)) return listGeneratedIds(text).includes(id)

  const literal = id.replaceAll(/\W/g, '\\$&')
  return new RegExp(`(?<![\\dA-Za-z])${literal}(?![\\dA-Za-z])`).test(text)
}

function describeOutcome({ error, isDelivered }: RequestOutcome, success: string): string {
  if (error === null) return 'no response'
  if (error !== 'NONE') return `rejected with ${error}`
  return isDelivered ? success : `${success}, but the response is lost`
}

function producerSettings({ acks, producerId, isTransactional }: ProduceEntry): string {
  const kind = isTransactional ? 'transactional' : producerId < 0 ? 'not idempotent' : 'idempotent'
  return `acks=${acks === -1 ? 'all' : acks}, ${kind}`
}

export function describeReset({ topic, partition, offset }: ResetEntry): string {
  return `The consumer has no valid offset for ${topic}-${partition}, and starts at the latest offset, ${logOffsetOf(offset)}`
}
