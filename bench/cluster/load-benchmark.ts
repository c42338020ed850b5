// The throughput and latency benchmarks.
import { statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import { Generator } from '../load/generator.ts'
import { Network } from '../network/network.ts'
import { describeFigures, formatNumber } from '../report/metrics.ts'
import {
  caseResult,
  type CaseResult,
  type Report,
  type BenchRun,
  type WarmUp,
} from '../report/report.ts'
import { BareLoop, hasBareLoop } from './bare-loop.ts'
import { alternate, type BenchSession } from './session.ts'
import {
  limitedLinks,
  networkLimits,
  type LoadBenchmark,
  type LoadCase,
  type NamedCase,
} from './load-case.ts'
import { runLoad, type LoadRunOptions } from './load-run.ts'
import type { BenchCluster } from './target.ts'
import { warmUp, type WarmUpLimits } from './warm-up.ts'

/** A JVM's throughput can stay flat for many seconds while it compiles, and then rise again. */
const WARM_UP = {
  alone: { minMs: 3000, maxMs: 10_000 },
  compared: { minMs: 20_000, maxMs: 40_000 },
  jvm: { minMs: 60_000, maxMs: 120_000 },
}
const LOOP_WARM_UP = { minMs: 1000, maxMs: 3000 }
/** A warm-up has neither a rate nor network limits. */
const SAME_CODE = /^(partitions|connections|fanOut|rate|.*RttMs|.*Bandwidth)$/
const ROUND_MS = 2000
/** Many partitions or connections use the same code as a few, but take long to set up. */
const WARM_UP_SCALE = 64
/** Allows for indexes and the metadata log, and for a directory and a few blocks per replica. */
const DISK = { factor: 1.25, replicaBytes: 32 * 1024 }
const GIB = 2 ** 30

type RunOptions = LoadRunOptions<BenchCluster | BareLoop>

export interface LoadOptions {
  readonly cases: readonly NamedCase[]
  readonly warmUpMs?: number
  readonly maxWarmUpMs?: number
  /** Also measures the bare socket-to-file loop, in the cases that allow it. */
  readonly bareLoop?: boolean
}

/** Cases share their clusters if they have as many brokers, and agree on the proxy and on TLS. */
export async function runLoadBenchmark(
  benchmark: LoadBenchmark,
  session: BenchSession,
  options: LoadOptions,
): Promise<Report> {
  const { cases } = options
  const isCompared = session.options.against !== undefined
  const limits = warmUpLimits(isCompared ? WARM_UP.compared : WARM_UP.alone, options)
  const warmUpSettings = { warmUpMs: limits.minMs, maxWarmUpMs: limits.maxMs }
  checkOptions(session, options)
  const planned = cases.map(({ name, settings }) => ({ name, settings: { ...settings } }))
  session.checkPlan(benchmark, planned, warmUpSettings)
  await using generator = new Generator(session.signal)
  await using loop = options.bareLoop === true ? new BareLoop(session.signal) : null
  const results = new Map<NamedCase, CaseResult>()
  const groups = Map.groupBy(cases, (each) =>
    [each.settings.brokers, each.settings.tls, needsProxy(each)].join(),
  )
  for (const group of groups.values()) {
    await using network = needsProxy(group[0]!) ? new Network(session.signal) : null
    const measureGroup = async (targets: readonly BenchCluster[]): Promise<void> => {
      // The bare loop skips some cases, so each server has its own code paths.
      const warmed = new Map<BenchCluster | BareLoop, Set<string>>()
      for (const each of group) {
        const { settings } = each
        const run = { generator, network, settings, measuresEndToEnd: benchmark === 'latency' }
        session.progress(`Case ${results.size + 1} of ${cases.length}: ${each.name}`)
        const servers = loop !== null && hasBareLoop(settings) ? [loop, ...targets] : targets
        const warmUps = new Map<BenchCluster | BareLoop, WarmUp>()
        for (const target of servers) {
          const paths = warmed.get(target) ?? new Set<string>()
          if (limits.maxMs === 0 || paths.has(codePathOf(settings))) continue
          const full = target === targets[0] ? limits : jvmLimits(settings.brokers ?? 1, options)
          const own = paths.size === 0 ? full : shortened(full)
          const chosen = target === loop ? LOOP_WARM_UP : own
          warmUps.set(target, await warmUpTarget(session, { ...run, target }, chosen))
          warmed.set(target, paths.add(codePathOf(settings)))
        }
        if (network !== null) for (const target of targets) await target.untilQuiet()
        const links = await network?.probe(networkLimits(settings), limitedLinks(settings))
        const runs = await alternate(session, servers, async (target, isLastRun) => {
          for (const other of targets) if (other !== target) await other.untilQuiet()
          const isLast = isLastRun && each === group.at(-1)
          return await runOn({ ...run, target, isWarmUp: false, isLast })
        })
        const sides = servers.map((target, index) => ({
          name: target.name,
          warmUp: warmUps.get(target) ?? null,
          runs: runs[index]!,
        }))
        const bareLoop = servers[0] === loop ? sides.shift() : undefined
        results.set(
          each,
          caseResult({ ...each, settings: { ...settings }, links }, sides, bareLoop),
        )
      }
    }
    const { brokers, tls } = group[0]!.settings
    await session.withTargets(brokers, measureGroup, { network, tls })
  }
  const ordered = cases.map((each) => results.get(each)!)
  return session.report(benchmark, ordered, warmUpSettings)
}

function needsProxy({ settings }: NamedCase): boolean {
  return limitedLinks(settings).length > 0
}

function checkOptions(session: BenchSession, { cases, bareLoop }: LoadOptions): void {
  if (bareLoop === true && !cases.some(({ settings }) => hasBareLoop(settings))) {
    throw new ConfigError(
      '--bare-loop requires a produce case with the raw client, and without --rate, network limits, --idempotent, --tls, --consumers or --partitions-per-request',
    )
  }
  if (cases.some(needsProxy) && session.isExternal) {
    throw new ConfigError('network limits cannot be combined with --bootstrap-server')
  }
  if (cases.some(needsProxy) && 'advertised.listeners' in session.properties) {
    throw new ConfigError('network limits cannot be combined with --set advertised.listeners')
  }
  if (!session.isExternal) checkFreeSpace(cases)
}

function runOn({ target, ...options }: RunOptions): Promise<BenchRun> {
  return target instanceof BareLoop ? target.runLoad(options) : runLoad({ ...options, target })
}

async function warmUpTarget(
  session: BenchSession,
  run: Omit<RunOptions, 'isWarmUp'>,
  limits: WarmUpLimits,
): Promise<WarmUp> {
  const settings: LoadCase = {
    ...run.settings,
    rate: null,
    durationMs: Math.min(ROUND_MS, Math.max(limits.minMs, limits.maxMs / 3) / 3),
    partitions: Math.min(
      run.settings.partitions,
      WARM_UP_SCALE * run.settings.partitionsPerRequest,
    ),
    connections: Math.min(run.settings.connections, WARM_UP_SCALE),
  }
  return await warmUp(limits, async (loadedMs) => {
    const { figures, details } = await runOn({ ...run, settings, isWarmUp: true })
    const elapsedMs = details!['elapsedMs']!
    const seconds = formatNumber((loadedMs + elapsedMs) / 1000)
    const { mbPerSecond = 0 } = figures
    session.progress(
      `  ${run.target.name}, warm-up ${seconds} s: ${describeFigures({ mbPerSecond })}`,
    )
    return { elapsedMs, mbPerSecond }
  })
}

/** Cases with the same code path need only one warm-up. */
function codePathOf(settings: LoadCase): string {
  return JSON.stringify(settings, (name, value: unknown) => (SAME_CODE.test(name) ? null : value))
}

/** For a cluster that an earlier case has warmed up. */
function shortened({ minMs, maxMs }: WarmUpLimits): WarmUpLimits {
  return { minMs: minMs / 4, maxMs: maxMs / 3 }
}

/** The JVMs of a cluster share the cores, so each one delays the compilers of the others. */
export function jvmLimits(brokers: number, options: LoadOptions): WarmUpLimits {
  const { minMs, maxMs } = WARM_UP.jvm
  return warmUpLimits({ minMs: brokers * minMs, maxMs: brokers * maxMs }, options)
}

function warmUpLimits(
  defaults: WarmUpLimits,
  { warmUpMs, maxWarmUpMs }: LoadOptions,
): WarmUpLimits {
  const minMs = warmUpMs ?? Math.min(defaults.minMs, maxWarmUpMs ?? Infinity)
  const maxMs = maxWarmUpMs ?? (minMs === 0 ? 0 : Math.max(defaults.maxMs, minMs))
  if (maxMs < minMs) throw new ConfigError('--max-warm-up must not be shorter than --warm-up')
  return { minMs, maxMs }
}

function checkFreeSpace(cases: readonly NamedCase[]): void {
  const needed = Math.max(
    ...cases.map(({ settings: { maxBytes, partitions, replicationFactor, recordSize } }) => {
      return (
        maxBytes * DISK.factor + partitions * replicationFactor * (DISK.replicaBytes + recordSize)
      )
    }),
  )
  let free: number
  try {
    const { bavail, bsize } = statfsSync(tmpdir())
    free = bavail * bsize
  } catch {
    // Starting the cluster reports an unusable directory.
    return
  }
  if (needed <= free) return
  throw new KafketteError(
    'DISK_SPACE',
    `a run needs up to ${formatNumber(needed / GIB)} GiB in ${tmpdir()}, but only ` +
      `${formatNumber(free / GIB)} GiB is free; lower --max-bytes or set TMPDIR`,
  )
}
