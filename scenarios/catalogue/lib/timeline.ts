import type { NodeEvent } from '../../../src/ports/events.ts'
import { describeFaultEnd, describeFired } from '../../simulator/run/describe-fired.ts'
import type { FiredFault } from '../../simulator/run/run-result.ts'
import { chaosBeginMs, entriesOf, type Evidence } from './evidence.ts'

export interface TimelinePartition {
  readonly leader: number
  readonly epoch: number
  readonly isr: readonly number[]
  readonly highWatermark: number
}

export interface TimelineRow {
  /** Relative to the start of the chaos phase. */
  readonly atMs: number
  readonly text: string
  /** Null until the first event about the partition. */
  readonly state: TimelinePartition | null
  /** Priority when the timeline is shortened: 0 is essential, and 2 is dropped first. */
  readonly weight: 0 | 1 | 2
}

interface Watched {
  readonly topic: string
  readonly partition: number
}

interface Moment {
  readonly atMs: number
  readonly text: string | null
  readonly weight: 0 | 1 | 2
  /** Applied to the partition state before the row is created. */
  readonly change?: Partial<TimelinePartition>
}

const UNKNOWN: TimelinePartition = { leader: -1, epoch: -1, isr: [], highWatermark: -1 }

/** Lists faults and notable events in time order, each with the state of the partition. */
export function timelineOf(evidence: Evidence, watched: Watched): readonly TimelineRow[] {
  const beginMs = chaosBeginMs(evidence)
  const moments = [
    ...evidence.fired.flatMap((fired) => faultMoments(fired)),
    ...evidence.events.flatMap(({ atMs, event }) => eventMoments(atMs, event, watched)),
    ...watermarkMoments(evidence, watched),
    ...sendMoments(evidence),
  ].toSorted((a, b) => a.atMs - b.atMs)
  let state = UNKNOWN
  const rows: TimelineRow[] = []
  for (const { atMs, text, weight, change } of moments) {
    const isOlder = (change?.epoch ?? state.epoch) < state.epoch
    const next = change === undefined || isOlder ? state : { ...state, ...change }
    const isChanged = next.leader !== state.leader || next.isr.join() !== state.isr.join()
    const isAboutState = change?.leader !== undefined || change?.isr !== undefined
    state = next
    // Several nodes report the same change. Only the first report becomes a row.
    if (text === null || (isAboutState && !isChanged)) continue
    if (atMs < beginMs) continue
    rows.push({ atMs: atMs - beginMs, text, state: state === UNKNOWN ? null : state, weight })
  }
  return rows
}

function faultMoments(fired: FiredFault): readonly Moment[] {
  const { row, atMs, isIdle } = fired
  const text = describeFired(fired)
  if (isIdle) return [{ atMs, text, weight: 1 }]
  const start: Moment = { atMs, text, weight: row.kind === 'elect-preferred' ? 1 : 0 }
  const durationMs = row.untilMs === undefined ? 0 : row.untilMs - row.atMs
  if (durationMs === 0) return [start]
  return [start, { atMs: atMs + durationMs, text: describeFaultEnd(fired), weight: 0 }]
}

function eventMoments(atMs: number, event: NodeEvent, watched: Watched): readonly Moment[] {
  const { fields, kind, node } = event
  if (kind === 'controller.activated') {
    return [{ atMs, text: `Node ${node} became the active controller`, weight: 1 }]
  }
  if (kind === 'controller.broker-fenced') {
    return [{ atMs, text: `The controller fenced broker ${String(fields['broker'])}`, weight: 1 }]
  }
  if (fields['topic'] !== watched.topic || fields['partition'] !== watched.partition) return []
  const name = `${watched.topic}-${watched.partition}`
  switch (kind) {
    case 'partition.leader-changed':
    case 'watch.partition': {
      const leader = Number(fields['leader'])
      const isr = sorted(fields['isr'])
      const epoch = Number(fields['leaderEpoch'])
      const text =
        leader === -1
          ? `Partition ${name} has no leader`
          : `Broker ${leader} leads ${name} in epoch ${epoch} with ISR ${isr.join(', ')}`
      return [{ atMs, text, weight: 0, change: { leader, epoch, isr } }]
    }
    case 'partition.isr-shrunk':
    case 'partition.isr-expanded': {
      const isr = sorted(fields['isr'])
      const epoch = Number(fields['leaderEpoch'])
      const verb = kind === 'partition.isr-shrunk' ? 'shrank' : 'expanded'
      const text = `The ISR of ${name} ${verb} to ${isr.join(', ')}`
      return [{ atMs, text, weight: 0, change: { isr, epoch } }]
    }
    case 'replica.truncated': {
      const records = Number(fields['from']) - Number(fields['to'])
      const text = `Node ${node} truncated ${records} divergent records from ${name}`
      return [{ atMs, text, weight: 0 }]
    }
    case 'partition.high-watermark':
      if (fields['leaderEpoch'] === undefined) return []
      return watermarkMoment(atMs, Number(fields['highWatermark']))
    case 'partition.offline':
      return [{ atMs, text: `The replica of ${name} on ${node} went offline`, weight: 1 }]
    case 'log.tail-cut':
      return [{ atMs, text: `Node ${node} truncated the corrupt tail of ${name}`, weight: 1 }]
    case 'log.storage-error':
      return [{ atMs, text: `Node ${node} had a storage error on ${name}`, weight: 1 }]
    default:
      return []
  }
}

/** Outside the simulator, the high watermark is taken from the consumers' fetch responses. */
function watermarkMoments(evidence: Evidence, watched: Watched): readonly Moment[] {
  if (evidence.mode === 'sim') return []
  return entriesOf(evidence, 'poll', 'ok').flatMap(({ atMs, operation }): readonly Moment[] => {
    if (operation.topic !== watched.topic || operation.partition !== watched.partition) return []
    return watermarkMoment(atMs, operation.highWatermark)
  })
}

/** The first failed send for each combination of error and acks, with the number of failures. */
function sendMoments(evidence: Evidence): readonly Moment[] {
  const firsts = new Map<string, { readonly atMs: number; count: number; client: string }>()
  for (const { atMs, process, kind, operation } of entriesOf(evidence, 'send')) {
    if (kind === 'ok') continue
    const acks = operation.acks === -1 ? 'all' : String(operation.acks)
    const key = `${operation.error ?? 'an error'} with acks=${acks}`
    const first = firsts.get(key)
    if (first === undefined) firsts.set(key, { atMs, count: 1, client: process })
    else first.count += 1
  }
  return [...firsts].map(([key, { atMs, count, client }]) => ({
    atMs,
    text: `Client ${client} got ${key}${count > 1 ? ` (first of ${count})` : ''}`,
    weight: 1,
  }))
}

function watermarkMoment(atMs: number, highWatermark: number | undefined): readonly Moment[] {
  if (highWatermark === undefined) return []
  return [{ atMs, text: null, weight: 2, change: { highWatermark } }]
}

function sorted(value: unknown): readonly number[] {
  return Array.isArray(value) ? value.map(Number).sort((a, b) => a - b) : []
}
