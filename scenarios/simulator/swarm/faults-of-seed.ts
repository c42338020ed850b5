import { FAULTS, type ClusterFaultKind } from '../../../failures/faults/index.ts'
import type { Fault } from '../plan/fault.ts'
import type { ClusterPlan } from '../plan/plan.ts'
import type { Sampler } from './sampler.ts'
import { FAULT_COMBINATIONS, type FaultCombination } from './fault-combinations.ts'
import { FAULT_GENERATORS, SEEDED_KINDS } from './fault-kinds.ts'
import { aBroker, type FaultScope } from './fault-target.ts'

const ENABLED_PERMILLE = 500
/**
 * Faults that move leaders, controllers and coordinators or restart clients. Most mutants need
 * several such moves to be detected.
 */
const MOVERS: ReadonlySet<ClusterFaultKind> = new Set([
  'crash',
  'pause',
  'cut',
  'shutdown',
  'client-crash',
  'log-dir-failure',
])
const MOVER_ENABLED_PERMILLE = 750
const MOVER_WEIGHT = 3
const PAIR_PERMILLE = 400
/** The cluster is healthy in the first round, which most pairs assume. */
const FIRST_PAIR_PERMILLE = 700
const DATA_LOSS_PERMILLE = 350
const AT_PROBE_PERMILLE = 120
/** The share of crashes that last until the heal phase. They leave less to test, so it is low. */
const FOR_GOOD_PERMILLE = 80
/** Long enough for all ISRs to be full before a disk loses data. */
const CALM_AROUND_DATA_LOSS_MS = 2500
const LAST_ROUND_MS = 1500
const LEAST_MS = 100

/**
 * Faults that destroy acknowledged data on one replica. Within the budget they get their own
 * rounds, with a healthy cluster before and after; beyond it they may occur at any time.
 */
export const DATA_LOSS_KINDS: ReadonlySet<ClusterFaultKind> = new Set([
  'power-cut',
  'wipe-disk',
  'stale-disk',
  'bit-flip',
  'lose-write',
  'misdirect-write',
  'lying-fsync',
])
/** No replication factor survives this without an fsync before the acknowledgement. */
const ALWAYS_OVER: ReadonlySet<ClusterFaultKind> = new Set(['power-cut-all'])
const ADMIN_KINDS: ReadonlySet<ClusterFaultKind> = new Set([
  'elect-preferred',
  'create-partitions',
  'recreate-topic',
  'reassign-topic',
  'alter-topic',
])

export interface FaultOptions {
  readonly isOverBudget: boolean
  readonly enabled: ReadonlySet<ClusterFaultKind>
  readonly chaosMs: number
  /** The share of rounds without faults. */
  readonly calmPermille: number
  /** The first round begins before this. */
  readonly firstRoundMs: number
  /** Probes at which a fault can be placed. */
  readonly probes: readonly string[]
}

/** Each seed enables only some kinds, which finds more bugs than always enabling all. */
export function enabledKinds(
  sampler: Sampler,
  { recreatedPermille }: { readonly recreatedPermille: number },
  { properties }: ClusterPlan,
): ReadonlySet<ClusterFaultKind> {
  const permilleOf = (kind: ClusterFaultKind): number => {
    if (kind === 'recreate-topic') return recreatedPermille
    // A node cannot keep running without its only log directory.
    if (kind === 'log-dir-failure' && properties['log.dirs'] === undefined) return 0
    return MOVERS.has(kind) ? MOVER_ENABLED_PERMILLE : ENABLED_PERMILLE
  }
  return new Set(SEEDED_KINDS.filter((kind) => sampler.chance(kind, permilleOf(kind))))
}

/**
 * Generates rounds of a few faults, each followed by a quiet period, because a cluster that is
 * always down tests nothing.
 */
export function faultsOfSeed(
  sampler: Sampler,
  scope: FaultScope,
  options: FaultOptions,
): readonly Fault[] {
  const faults: Fault[] = []
  const intensity = sampler.pick('intensity', [1, 2, 3, 5])
  let beginMs = sampler.between('first', 0, options.firstRoundMs)
  // A node that stays down, or a fault that waits for a probe, may overlap any later round.
  let isHealthy = true
  for (let round = 0; beginMs < options.chaosMs - LAST_ROUND_MS; round += 1) {
    const forked = sampler.fork(`round ${round}`)
    const restMs = options.chaosMs - beginMs
    const lengthMs = Math.min(restMs, forked.pick('length', [800, 2000, 4000]))
    const calmMs = forked.pick('calm', [100, 500, 2000])
    const beforeMs = options.isOverBudget ? 0 : CALM_AROUND_DATA_LOSS_MS
    const mayLoseData = (isHealthy || options.isOverBudget) && beforeMs + lengthMs <= restMs
    const dataLoss =
      mayLoseData && forked.chance('damage', DATA_LOSS_PERMILLE)
        ? dataLossRound(forked.fork('of damage'), scope, options, lengthMs)
        : []
    if (dataLoss.length > 0) {
      faults.push(...dataLoss.map((fault) => later(fault, beginMs + beforeMs)))
      beginMs += lengthMs + 2 * beforeMs + calmMs
      continue
    }
    if (!forked.chance('calm round', options.calmPermille)) {
      const pairPermille = round === 0 ? FIRST_PAIR_PERMILLE : PAIR_PERMILLE
      const rows = plainRound(forked, scope, options, { lengthMs, intensity, pairPermille })
      isHealthy &&= rows.every((row) => row.atProbe === undefined && !staysDown(row))
      faults.push(...rows.map((fault) => later(fault, beginMs)))
    }
    beginMs += lengthMs + calmMs
  }
  return faults.map((fault) => clipped(fault, options.chaosMs)).toSorted((a, b) => a.atMs - b.atMs)
}

function plainRound(
  sampler: Sampler,
  scope: FaultScope,
  options: FaultOptions,
  round: { readonly lengthMs: number; readonly intensity: number; readonly pairPermille: number },
): readonly Fault[] {
  const { lengthMs, intensity, pairPermille } = round
  const pair = sampler.chance('pair', pairPermille) ? aPair(sampler, options, false) : null
  if (pair !== null) return rowsOf(pair, sampler, scope, lengthMs)
  const kinds = [...options.enabled].filter((kind) => isPlain(kind, options))
  if (kinds.length === 0) return []
  const count = sampler.between('count', 1, intensity)
  const weighted = kinds.map((kind) => [kind, MOVERS.has(kind) ? MOVER_WEIGHT : 1] as const)
  return Array.from({ length: count }, (_, index) => {
    const forked = sampler.fork(`fault ${index}`)
    return oneFault(forked, scope, { options, lengthMs, kind: forked.weighted('kind', weighted) })
  })
}

/** Returns one data-destroying fault or pair, or nothing if the budget does not allow it. */
function dataLossRound(
  sampler: Sampler,
  scope: FaultScope,
  options: FaultOptions,
  lengthMs: number,
): readonly Fault[] {
  const pair = sampler.chance('pair', PAIR_PERMILLE) ? aPair(sampler, options, true) : null
  const kinds = [...options.enabled].filter(
    (kind) => DATA_LOSS_KINDS.has(kind) && (options.isOverBudget || isSafeFor(kind, scope)),
  )
  if (pair !== null && (options.isOverBudget || isSafeFor('lying-fsync', scope))) {
    return rowsOf(pair, sampler, scope, lengthMs)
  }
  if (kinds.length === 0) return []
  const kind = sampler.pick('kind', kinds)
  const fault = oneFault(sampler.fork(kind), scope, { options, lengthMs, kind })
  // A voter's disk also holds votes, so within the budget only brokers lose theirs.
  const target = options.isOverBudget ? fault.target : aBroker(sampler.fork('broker'), scope)
  const { atProbe: _, ...row } = fault
  return [{ ...row, target, atMs: 0, ...(fault.untilMs !== undefined && { untilMs: lengthMs }) }]
}

function isPlain(kind: ClusterFaultKind, options: FaultOptions): boolean {
  if (options.isOverBudget) return true
  return !DATA_LOSS_KINDS.has(kind) && !ALWAYS_OVER.has(kind)
}

/** Votes are synced before they count, so a voter survives a power cut but no other data loss. */
function isSafeFor(kind: ClusterFaultKind, { cluster }: FaultScope): boolean {
  return kind === 'power-cut' || cluster.layout === 'separate'
}

function aPair(
  sampler: Sampler,
  { enabled }: FaultOptions,
  losesData: boolean,
): FaultCombination | null {
  const isEnabled = (kind: ClusterFaultKind): boolean => enabled.has(kind)
  // Data-loss rounds are rare, so one enabled kind is enough to allow a pair.
  const possible = FAULT_COMBINATIONS.filter((pair) => pair.losesData === losesData).filter(
    ({ kinds }) => (losesData ? kinds.some(isEnabled) : kinds.every(isEnabled)),
  )
  return possible.length === 0 ? null : sampler.pick('which pair', possible)
}

/** Gaps are chosen regardless of the round's length, so each fault gets a minimum duration. */
function rowsOf(
  pair: FaultCombination,
  sampler: Sampler,
  scope: FaultScope,
  lengthMs: number,
): readonly Fault[] {
  return pair.generate(sampler.fork(pair.name), scope, lengthMs).map((row) => {
    if (row.untilMs === undefined) return row
    return { ...row, untilMs: Math.max(row.untilMs, row.atMs + LEAST_MS) }
  })
}

function oneFault(
  sampler: Sampler,
  scope: FaultScope,
  of: {
    readonly kind: ClusterFaultKind
    readonly lengthMs: number
    readonly options: FaultOptions
  },
): Fault {
  const { kind, lengthMs, options } = of
  const atMs = sampler.between('at', 0, Math.floor(lengthMs / 2))
  const lastsMs = Math.max(50, sampler.pick('lasts', [50, 400, 1500, lengthMs]))
  const isForGood = kind === 'crash' && sampler.chance('for good', FOR_GOOD_PERMILLE)
  const isAtProbe =
    options.probes.length > 0 &&
    !ADMIN_KINDS.has(kind) &&
    sampler.chance('at probe', AT_PROBE_PERMILLE)
  return {
    atMs,
    kind,
    ...FAULT_GENERATORS[kind]?.(sampler.fork(kind), scope),
    ...(FAULTS[kind].lasts && !isForGood && { untilMs: Math.min(atMs + lastsMs, lengthMs) }),
    ...(isAtProbe && {
      atProbe: {
        name: sampler.pick('probe', options.probes),
        hit: sampler.pick('hit', [1, 1, 2, 5]),
      },
    }),
  } as Fault
}

function staysDown(fault: Fault): boolean {
  return FAULTS[fault.kind].lasts === true && fault.untilMs === undefined
}

function later(fault: Fault, byMs: number): Fault {
  const { untilMs } = fault
  return {
    ...fault,
    atMs: fault.atMs + byMs,
    ...(untilMs !== undefined && { untilMs: untilMs + byMs }),
  }
}

/** Clamps the start to the chaos phase, and leaves a later end to the heal phase. */
function clipped(fault: Fault, chaosMs: number): Fault {
  const atMs = Math.min(fault.atMs, chaosMs - 1)
  if (fault.untilMs === undefined || fault.untilMs < chaosMs) return { ...fault, atMs }
  const { untilMs: _, ...row } = fault
  return { ...row, atMs }
}
