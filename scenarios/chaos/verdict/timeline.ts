// Selects the faults and cluster events that belong beside a record's requests.
import type { ActionEntry, EvidenceEntry } from '../history/evidence.ts'
import type { FaultRecord } from '../history/fault-record.ts'
import { isSamePartition } from '../../../failures/history/journal/index.ts'
import type { TimelineEntry, Violation } from '../report.ts'

const MAX_LINES = 24

export type Timeline = Pick<Violation, 'timeline' | 'suspects'>

/** One injection of a fault. A fault such as `kill-if-ahead` fires several times, far apart. */
interface Episode {
  readonly fault: number
  readonly name: string
  readonly fromMs: number
  readonly toMs: number
  readonly actions: readonly ActionEntry[]
}

export interface TimelineOptions {
  /** The number of the responsible fault, if that is known. */
  readonly culprit?: number
  /** The results of a workload's calls for the record. */
  readonly calls?: readonly TimelineEntry[]
  /** Where a lost record may have been after its last request. */
  readonly heldIn?: 'process' | 'leader'
  /** When a reading first had the output of a later input. */
  readonly overtakenMs?: number
}

export class FaultHistory {
  readonly #events: readonly EvidenceEntry[]
  readonly #episodes: readonly Episode[]

  constructor(events: readonly EvidenceEntry[], faults: readonly FaultRecord[]) {
    const actions = events.filter((entry) => entry.kind === 'action')
    this.#events = events
    this.#episodes = faults.flatMap((fault) => episodesOf(fault, actions))
  }

  hasFaultAt(atMs: number): boolean {
    return this.#during(atMs, atMs).length > 0
  }

  namesDuring(fromMs: number, toMs: number): readonly string[] {
    return this.#during(fromMs, this.#loggedBy(toMs)).map(({ name }) => name)
  }

  /** `texts` describes the record's own events. */
  timelineOf(texts: ReadonlyMap<EvidenceEntry, string>, options: TimelineOptions): Timeline {
    const { culprit, calls = [] } = options
    const own = [...texts.keys()]
    const times = [...own, ...calls].flatMap((entry) =>
      'respondedMs' in entry ? [entry.atMs, entry.respondedMs ?? entry.atMs] : entry.atMs,
    )
    if (times.length === 0) return { timeline: [], suspects: [] }

    const fromMs = this.#findStartMs(own, Math.min(...times))
    const toMs = this.#findEndMs(own, fromMs, Math.max(...times), options)
    let episodes = this.#during(fromMs, toMs)
    if (culprit !== undefined) episodes = this.#episodes.filter(({ fault }) => fault === culprit)
    else if (episodes.length === 0) episodes = this.#during(fromMs, this.#loggedBy(toMs))

    const untilMs = Math.max(toMs, ...episodes.map((each) => each.toMs))
    const isContext = (entry: EvidenceEntry): boolean => {
      if (entry.kind === 'log')
        return entry.atMs >= fromMs && entry.atMs <= untilMs && concernsOutput(own, entry)
      if (entry.kind !== 'action') return false
      if (entry.fault === null) return entry.atMs >= fromMs && entry.atMs <= toMs
      return episodes.some(({ actions }) => actions.includes(entry))
    }
    const timeline = this.#events.flatMap((entry) => {
      const text = 'text' in entry && isContext(entry) ? entry.text : texts.get(entry)
      return text === undefined ? [] : [{ atMs: entry.atMs, text }]
    })
    for (const call of calls)
      timeline.splice(timeline.findLastIndex(({ atMs }) => atMs <= call.atMs) + 1, 0, call)

    return {
      timeline: shorten(timeline),
      suspects: [...new Set(episodes.map(({ fault }) => fault))],
    }
  }

  /** If a send went to a former leader, the timeline starts at the election that the client missed. */
  #findStartMs(own: readonly EvidenceEntry[], firstMs: number): number {
    const send = own.find((each) => each.kind === 'produce')
    if (send?.error !== 'NOT_LEADER_OR_FOLLOWER') return firstMs

    const election = this.#events
      .filter((each) => each.kind === 'log')
      .findLast(
        (each) =>
          each.leader !== undefined && isSamePartition(each, send) && each.atMs <= send.atMs,
      )
    return election === undefined || election.leader === send.broker
      ? firstMs
      : Math.min(firstMs, election.atMs)
  }

  /** A record is lost after its last request if the process or the leader that holds it ends. */
  #findEndMs(
    own: readonly EvidenceEntry[],
    fromMs: number,
    lastMs: number,
    { heldIn, overtakenMs = Infinity }: TimelineOptions,
  ): number {
    if (heldIn === undefined) return lastMs

    const sinceMs =
      heldIn === 'leader'
        ? (own.findLast(({ kind }) => kind === 'produce')?.atMs ?? lastMs)
        : lastMs
    const later = this.#events.filter(({ atMs }) => atMs >= sinceMs)
    if (heldIn === 'leader')
      return Math.max(lastMs, later.find((each) => concernsOutput(own, each))?.atMs ?? 0)

    const index = later.findIndex((each) => each.kind === 'process' && each.change !== 'started')
    const exit = later[index]
    if (exit?.kind !== 'process') return lastMs

    const isLaterStep = later.slice(0, index).some(({ kind }) => kind === 'reading')
    if (isLaterStep && this.#during(fromMs, lastMs).length > 0) return lastMs
    if (exit.crash !== undefined)
      return later.slice(index).find(({ kind }) => kind === 'action')?.atMs ?? exit.atMs

    // The runner restarts the application to prove that an overtaken record was already lost.
    return overtakenMs <= exit.atMs && !this.hasFaultAt(exit.atMs) ? lastMs : exit.atMs
  }

  #during(fromMs: number, toMs: number): readonly Episode[] {
    return this.#episodes.filter((each) => each.fromMs <= toMs && each.toMs >= fromMs)
  }

  /** A fault may be logged after its first effect, but before the runner does anything else. */
  #loggedBy(effectMs: number): number {
    const next = this.#events.find(
      ({ kind, atMs }) => atMs > effectMs && ['action', 'reading', 'process'].includes(kind),
    )
    return next?.kind === 'action' ? next.atMs : effectMs
  }
}

function episodesOf(
  { number, outcome, fault: { fault: name } }: FaultRecord,
  all: readonly ActionEntry[],
): readonly Episode[] {
  if (outcome.state !== 'fired') return []

  const { firedMs, endedMs } = outcome
  const groups: ActionEntry[][] = [[]]
  for (const action of all.filter(({ fault }) => fault === number)) {
    if (groups.at(-1)?.at(-1)?.isUndo === true && action.isUndo !== true) groups.push([])
    groups.at(-1)?.push(action)
  }

  return groups.map((actions, index) => ({
    fault: number,
    name: String(name),
    fromMs: index === 0 ? firedMs : (actions[0]?.atMs ?? firedMs),
    toMs: (index === groups.length - 1 ? endedMs : actions.at(-1)?.atMs) ?? Infinity,
    actions,
  }))
}

function concernsOutput(own: readonly EvidenceEntry[], entry: EvidenceEntry): boolean {
  return (
    entry.kind === 'log' &&
    own.some((each) => each.kind === 'produce' && isSamePartition(each, entry))
  )
}

/** Collapses identical lines in a row, and keeps the start and the end of a long timeline. */
export function shorten(entries: readonly TimelineEntry[]): readonly TimelineEntry[] {
  const runs: (TimelineEntry & { count: number })[] = []
  for (const { atMs, text } of entries) {
    const last = runs.at(-1)
    if (last?.text === text) last.count += 1
    else runs.push({ atMs, text, count: 1 })
  }

  const timeline = runs.map(({ atMs, text, count }) => ({
    atMs,
    text: count > 1 ? `${text} (${count} times)` : text,
  }))
  const omitted = timeline.length - MAX_LINES
  if (omitted <= 1) return timeline

  const atMs = timeline[MAX_LINES / 2]?.atMs ?? 0
  return timeline.toSpliced(MAX_LINES / 2, omitted, { atMs, text: `(${omitted} more entries)` })
}
