// Finds the step of the schedule at which an aggregate went wrong, and what happened in it.
import { keyOf, type TopicPartition } from '../../../src/base/topic-partition.ts'
import type { EvidenceEntry } from '../history/evidence.ts'
import {
  fetchesOf,
  findRefetches,
  isSamePartition,
  type FetchEntry,
} from '../../../failures/history/journal/index.ts'
import { eventsOf, type History } from '../history/history.ts'
import { groupsOf, hasCommitted } from '../history/reading.ts'
import { idOf, type Item } from '../record-id.ts'
import type { Cause, RecordPosition, TimelineEntry, WrongStep } from '../report.ts'
import { fits } from '../../../failures/causes/rule.ts'
import {
  WRONG_AGGREGATE,
  type AggregateRule,
  type Incident,
} from '../../../failures/causes/index.ts'
import { fieldsOf } from './record-fields.ts'
import { describeReset } from './record-history.ts'
import type { OutputTarget } from './target.ts'
import { shorten, type Timeline } from './timeline.ts'

/** The faults between two readings, and the events up to the next fault. */
interface Period {
  readonly faults: Set<number>
  readonly events: EvidenceEntry[]
}

/** How the values after a period compare with the baseline's values for the same input. */
type AggregateState = 'right' | 'undecided' | 'ahead' | 'behind' | 'different'

/** An event that can put an aggregate ahead of its input, or leave it behind. */
type Sign = TimelineEntry & AggregateRule

/** Returns null if neither the values nor the requests single out a step. */
export function findWrongStep(
  history: History,
  target: OutputTarget,
  outputs: readonly Item[],
): (Timeline & { readonly step: WrongStep; readonly causes: readonly Cause[] }) | null {
  const periods = dividePeriods(history)
  const states = compareAfterEach(periods, history, target, outputs)
  const lastRight = states.lastIndexOf('right')
  const firstWrong = states.findIndex((each, index) => index > lastRight && each !== 'undecided')
  const state = states[firstWrong] ?? 'different'

  const input = history.contents.inputs[0]?.topic
  const redeliveries = new Set(findRefetches(history.events).filter(({ topic }) => topic === input))
  const candidates = periods
    .slice(lastRight + 1, firstWrong < 0 ? undefined : firstWrong + 1)
    .filter(({ faults }) => faults.size > 0)
    .map((period) => ({
      ...period,
      signs: signsOf(period, history, redeliveries).filter(
        ({ effect }) => state === 'different' || effect === state,
      ),
    }))
  const explained = candidates.filter(({ signs }) => signs.length > 0)
  // A correct client also fetches aborted records, so any other sign is stronger evidence.
  const likely = explained.find(({ signs }) =>
    signs.some(({ cause }) => cause !== 'aborted-not-filtered'),
  )
  const found =
    (firstWrong < 0 ? (likely ?? explained[0]) : explained.at(-1)) ??
    (candidates.length === 1 ? candidates[0] : undefined)
  if (found === undefined) return null

  const faults = history.faults.filter(({ number }) => found.faults.has(number))
  const actions = eventsOf(found, 'action').filter(({ fault }) => fault !== null)
  const lines = new Map(found.signs.map((sign) => [sign.text, sign]))
  return {
    step: { number: faults[0]?.step ?? 0, isCertain: firstWrong === lastRight + 1 },
    causes: [...new Set(found.signs.map(({ cause }) => cause))],
    suspects: faults.map(({ number }) => number),
    timeline: shorten([...actions, ...lines.values()].sort((a, b) => a.atMs - b.atMs)),
  }
}

/** The first period precedes the faults. */
function dividePeriods({ events }: History): readonly Period[] {
  let period: Period = { faults: new Set(), events: [] }
  const periods = [period]
  let isComplete = true

  for (const entry of events) {
    if (entry.kind === 'action' && entry.fault !== null && entry.isUndo !== true) {
      if (isComplete) {
        period = { faults: new Set(), events: [] }
        periods.push(period)
      }
      period.faults.add(entry.fault)
      isComplete = false
    }
    isComplete ||= entry.kind === 'reading'
    period.events.push(entry)
  }

  return periods
}

/**
 * If the baseline has one output for each input, a value's position among those of its key is the
 * number of inputs that it includes. The total must lie between the committed and the fetched inputs.
 * Returns no states if the values cannot be compared in this way.
 */
function compareAfterEach(
  periods: readonly Period[],
  { contents }: History,
  target: OutputTarget,
  outputs: readonly Item[],
): readonly AggregateState[] {
  const sample = target.model?.sample
  if (sample === undefined || target.isSink || sample.outputs.length !== sample.inputs.length)
    return []

  const { outputMatch = 'key', ignoreFields } = target.comparison
  const outputKeyOf = (item: Item): string => `${item.topic} ${idOf(item, outputMatch)}`
  const valueOf = (item: Item): string =>
    JSON.stringify([outputKeyOf(item), ...fieldsOf(item, null, ignoreFields)])
  const positions = new Map(
    [...Map.groupBy(sample.outputs, outputKeyOf).values()].flatMap((items) =>
      items.map((item, index) => [valueOf(item), index + 1] as const),
    ),
  )
  if (positions.size < sample.outputs.length) return []

  const fetched = new Map<string, number>()
  const written = new Map<string, number>()
  const note = (entry: EvidenceEntry): void => {
    if (entry.kind === 'fetch') advance(fetched, entry, entry.to + 1)
    if (entry.kind === 'produce' && entry.baseOffset >= 0)
      advance(written, entry, entry.baseOffset + entry.records.length)
  }

  const states = periods.map(({ events }): AggregateState => {
    const index = events.findLastIndex(({ kind }) => kind === 'reading')
    const reading = events[index]
    events.slice(0, index + 1).forEach(note)
    const visible = outputs.filter((item) => target.isPrimary(item.topic) && isBelow(written, item))
    const most = contents.inputs.filter((item) => isBelow(fetched, item)).length
    events.slice(index + 1).forEach(note)
    if (reading?.kind !== 'reading' || visible.length === 0) return 'undecided'

    const latest = new Map(visible.map((item) => [outputKeyOf(item), item]))
    const included = [...latest.values()].reduce(
      (sum, item) => sum + (positions.get(valueOf(item)) ?? NaN),
      0,
    )
    const groups = groupsOf(reading.groups, contents.inputs[0]?.topic ?? '')
    const least = contents.inputs.filter(
      (item) => groups.length > 0 && groups.every((group) => hasCommitted(group, item)),
    ).length

    if (Number.isNaN(included)) return 'different'
    if (included > most) return 'ahead'
    if (included < least) return 'behind'
    return least === most ? 'right' : 'undecided'
  })

  // Intermediate values can depend on how partitions interleave, or can lag behind their commits.
  const isReliable = states
    .slice(0, Math.max(1, states.lastIndexOf('right')))
    .every((each) => each === 'right' || each === 'undecided')
  return isReliable ? states : []
}

/** Returns the events that can explain a wrong aggregate, the most specific first. */
function signsOf(
  period: Period,
  history: History,
  redeliveries: ReadonlySet<FetchEntry>,
): readonly Sign[] {
  const repeated = eventsOf(period, 'fetch').filter((each) => redeliveries.has(each))
  const circumstances: Incident = {
    abortedFetches: [],
    hadRefetch: repeated.length > 0,
    hadTxnSend: eventsOf(history, 'produce').some(({ isTransactional }) => isTransactional),
    hadTxnCommit: eventsOf(history, 'commit').some(({ isTransactional }) => isTransactional),
  }

  const signs: Sign[] = []
  const add = ({ atMs }: EvidenceEntry, facts: Partial<Incident>, text: string): void => {
    const incident = { ...circumstances, ...facts }
    const row = WRONG_AGGREGATE.find((each) => fits(each, incident))
    if (row !== undefined) signs.push({ ...row, atMs, text })
  }

  for (const { item, isAborted, original, fault } of history.contents.extras) {
    const fetches = period.faults.has(fault) ? fetchesOf(history.events, item) : []
    const [first] = fetches
    if (first === undefined) continue

    const facts = isAborted ? { abortedFetches: fetches } : { isCopy: original !== null }
    const record = isAborted ? 'an aborted record' : 'the copy of a record'
    add(first, facts, `Fetch returns ${record} from ${keyOf(item)}`)
  }

  for (const reset of eventsOf(period, 'reset')) add(reset, { reset }, describeReset(reset))
  for (const fetch of repeated)
    add(fetch, { isRefetch: true }, `Fetch returns ${keyOf(fetch)} from offset ${fetch.from} again`)

  const truncations = eventsOf(period, 'log').filter(({ truncated }) => truncated !== undefined)
  for (const send of eventsOf(period, 'produce')) {
    const truncation = truncations.find(
      (each) => isSamePartition(each, send) && each.atMs >= send.atMs,
    )
    if (truncation !== undefined) add(truncation, { truncatedSend: send }, truncation.text)
    add(send, { send }, `Produce to ${keyOf(send)}: rejected with ${send.error}`)
  }

  // Once the faults have ended, only the runner stops the application.
  const end = period.events.findIndex((each) => each.kind === 'state' && each.state === 'draining')
  const events = end < 0 ? period.events : period.events.slice(0, end)
  for (const exit of eventsOf({ events }, 'process').filter(({ change }) => change === 'exited')) {
    add(exit, { isExit: true }, `The process of ${exit.name} ends`)
  }

  return signs
}

function advance(ends: Map<string, number>, partition: TopicPartition, end: number): void {
  ends.set(keyOf(partition), Math.max(end, ends.get(keyOf(partition)) ?? 0))
}

function isBelow(ends: ReadonlyMap<string, number>, record: RecordPosition): boolean {
  return record.offset < (ends.get(keyOf(record)) ?? 0)
}
