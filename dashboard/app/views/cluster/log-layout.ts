import type { LogState, ReplicaState } from '../../../model/frame.ts'

/** An axis shows at least this many offsets. */
const MIN_SPAN = 12
/** Offsets shown before the first one at which the replicas differ. */
const CONTEXT = 2
/** The digits that fit above the narrowest log. */
const RULER_CHARACTERS = 48

/** The offsets that all replicas of a partition are drawn against. `to` is exclusive. */
export interface Axis {
  readonly from: number
  readonly to: number
}

/** A run of offsets with the same leader epoch and state. */
export interface OffsetRun extends Axis {
  /** `open` is below the high watermark, but at or after an open transaction. */
  readonly state: 'stable' | 'open' | 'uncommitted'
  /** Null if the epoch is older than those that the broker reported. */
  readonly epoch: number | null
}

/** The axis ends at the log end, and extends back over all divergent or unstable offsets. */
export function axisOf(replicas: readonly ReplicaState[]): Axis {
  const logs = replicas.flatMap(({ log }) => log ?? [])
  if (logs.length === 0) return { from: 0, to: MIN_SPAN }
  const truncations = replicas.flatMap(({ truncation }) => truncation ?? [])
  const end = Math.max(...logs.map((log) => log.end), ...truncations.map(({ from }) => from))
  const settled = Math.min(...logs.map((log) => log.lastStable), ...truncations.map(({ to }) => to))
  const start = Math.min(...logs.map((log) => log.start))
  const from = Math.max(start, Math.min(end - MIN_SPAN, settled - CONTEXT))
  return { from, to: Math.max(end, from + MIN_SPAN) }
}

export function runsOf(log: LogState, axis: Axis): readonly OffsetRun[] {
  const [first, end] = [Math.max(log.start, axis.from), log.end]
  if (first >= end) return []
  const inner = [log.lastStable, log.highWatermark, ...log.epochs.map(([, start]) => start)]
  const starts = [...new Set([first, ...inner.filter((at) => at > first && at < end)])]
  return starts
    .sort((a, b) => a - b)
    .map((from, index) => ({
      from,
      to: starts[index + 1] ?? end,
      state: stateAt(log, from),
      epoch: log.epochs.findLast(([, start]) => start <= from)?.[0] ?? null,
    }))
}

/** Joins neighbouring runs of the same known epoch. */
export function epochsOf(
  runs: readonly OffsetRun[],
): readonly (Axis & { readonly epoch: number })[] {
  return [...Map.groupBy(runs, ({ epoch }) => epoch)].flatMap(([epoch, all]) =>
    epoch === null ? [] : [{ epoch, from: all[0]?.from ?? 0, to: all.at(-1)?.to ?? 0 }],
  )
}

/** The offsets to label, spaced so that the labels do not overlap. */
export function ticksOf({ from, to }: Axis): readonly number[] {
  const step = Math.ceil(((to - from) * (String(to).length + 1)) / RULER_CHARACTERS)
  const offsets = Array.from({ length: to - from }, (_, index) => from + index)
  return offsets.filter((offset) => offset % step === 0)
}

function stateAt({ lastStable, highWatermark }: LogState, offset: number): OffsetRun['state'] {
  if (offset >= highWatermark) return 'uncommitted'
  return offset >= lastStable ? 'open' : 'stable'
}
