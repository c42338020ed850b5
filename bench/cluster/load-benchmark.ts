// The throughput and latency benchmarks.
import { statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import { Generator } from '../load/generator.ts'
import { describeFigures, formatNumber } from '../report/metrics.ts'
import { caseResult, type CaseResult, type Report, type WarmUp } from '../report/report.ts'
import { alternate, type Session } from './session.ts'
import type { LoadBenchmark, LoadCase, NamedCase } from './load-case.ts'
import { runLoad, type LoadRunOptions } from './load-run.ts'
import type { Target } from './target.ts'
import { warmUp, type WarmUpLimits } from './warm-up.ts'

/** A JVM's throughput can stay flat for many seconds while it compiles, and then rise again. */
const WARM_UP = {
  alone: { minMs: 3000, maxMs: 10_000 },
  compared: { minMs: 20_000, maxMs: 40_000 },
  jvm: { minMs: 60_000, maxMs: 120_000 },
}
const ROUND_MS = 2000
/** Many partitions or connections use the same code as a few, but take long to set up. */
const WARM_UP_SCALE = 64
/** Allows for indexes and the metadata log, and for a directory and a few blocks per replica. */
const DISK = { factor: 1.25, replicaBytes: 32 * 1024 }
const GIB = 2 ** 30

export interface LoadOptions {
  readonly cases: readonly NamedCase[]
  readonly warmUpMs?: number
  readonly maxWarmUpMs?: number
}

/** Cases with the same number of brokers share their clusters. */
export async function runLoadBenchmark(
  benchmark: LoadBenchmark,
  session: Session,
  options: LoadOptions,
): Promise<Report> {
  const { cases } = options
  const isCompared = session.options.against !== undefined
  const limits = warmUpLimits(isCompared ? WARM_UP.compared : WARM_UP.alone, options)
  const jvmLimits = warmUpLimits(WARM_UP.jvm, options)
  if (!session.isExternal) checkFreeSpace(cases)
  await using generator = new Generator(session.signal)
  const results = new Map<NamedCase, CaseResult>()
  for (const [brokers, group] of Map.groupBy(cases, ({ settings }) => settings.brokers)) {
    await session.withTargets(brokers, async (targets) => {
      const warmed = new Set<string>()
      for (const each of group) {
        const { settings } = each
        const run = { generator, settings, measuresEndToEnd: benchmark === 'latency' }
        session.progress(`Case ${results.size + 1} of ${cases.length}: ${each.name}`)
        const warmUps = new Map<Target, WarmUp>()
        if (limits.maxMs > 0 && !warmed.has(codePathOf(settings))) {
          for (const target of targets) {
            const full = target === targets[0] ? limits : jvmLimits
            const own = warmed.size === 0 ? full : shortened(full)
            warmUps.set(target, await warmUpTarget(session, { ...run, target }, own))
          }
          warmed.add(codePathOf(settings))
        }
        const runs = await alternate(session, targets, async (target, isLastRun) => {
          for (const other of targets) if (other !== target) await other.untilQuiet()
          return await runLoad({
            ...run,
            target,
            isWarmUp: false,
            isLast: isLastRun && each === group.at(-1),
          })
        })
        const sides = targets.map((target, index) => ({
          name: target.name,
          warmUp: warmUps.get(target) ?? null,
          runs: runs[index]!,
        }))
        results.set(each, caseResult({ ...each, settings: { ...settings } }, sides))
      }
    })
  }
  const ordered = cases.map((each) => results.get(each)!)
  return session.report(benchmark, ordered, {
    warmUpMs: limits.minMs,
    maxWarmUpMs: limits.maxMs,
  })
}

async function warmUpTarget(
  session: Session,
  run: Omit<LoadRunOptions, 'isWarmUp'>,
  limits: WarmUpLimits,
): Promise<WarmUp> {
  const settings: LoadCase = {
    ...run.settings,
    rate: null,
    durationMs: Math.min(ROUND_MS, Math.max(limits.minMs, limits.maxMs / 3) / 3),
    partitions: Math.min(run.settings.partitions, WARM_UP_SCALE),
    connections: Math.min(run.settings.connections, WARM_UP_SCALE),
  }
  return await warmUp(limits, async (loadedMs) => {
    const { figures, details } = await runLoad({ ...run, settings, isWarmUp: true })
    const elapsedMs = details!['elapsedMs']!
    const seconds = formatNumber((loadedMs + elapsedMs) / 1000)
    const { mbPerSecond = 0 } = figures
    session.progress(
      `  ${run.target.name}, warm-up ${seconds} s: ${describeFigures({ mbPerSecond })}`,
    )
    return { elapsedMs, mbPerSecond }
  })
}

/** Cases that agree on this need only one warm-up. */
function codePathOf({ partitions: _p, connections: _c, fanOut: _f, ...rest }: LoadCase): string {
  return JSON.stringify(rest)
}

/** For a cluster that an earlier case has warmed up. */
function shortened({ minMs, maxMs }: WarmUpLimits): WarmUpLimits {
  return { minMs: minMs / 4, maxMs: maxMs / 3 }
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
