// Phrases that the sections of all benchmarks share.
import { describeValue } from '../cluster/load-case.ts'
import { formatNumber } from './metrics.ts'
import type { CaseResult, LinkCheck, Spread } from './report.ts'

/** A probe may differ from its link's limits by this fraction, and an RTT by `rttMs` more. */
const LINK_TOLERANCE = { fraction: 0.1, rttMs: 0.5 }
const RATE_SHORTFALL = 0.95
const MAX_LISTED = 3

export function describeSettings(settings: CaseResult['settings']): string {
  return Object.entries(settings)
    .flatMap(([name, value]) =>
      value === null || value === false ? [] : describeValue(name, value),
    )
    .join(', ')
}

export function isAccurate(check: LinkCheck): boolean {
  const { rttMs, bitsPerSecond, measuredRttMs, measuredBitsPerSecond } = check
  const { fraction } = LINK_TOLERANCE
  return (
    Math.abs(measuredRttMs - rttMs) <= fraction * rttMs + LINK_TOLERANCE.rttMs &&
    (bitsPerSecond === null || Math.abs(measuredBitsPerSecond! / bitsPerSecond - 1) <= fraction)
  )
}

export function describeLink(check: LinkCheck): string {
  const { link, rttMs, bitsPerSecond, measuredRttMs, measuredBitsPerSecond } = check
  const describe = (ms: number, bits: number | null): string =>
    `RTT ${formatNumber(ms)} ms${bits === null ? '' : `, ${formatNumber(bits / 1e6)} Mbit/s`}`
  return (
    `${link} link: configured ${describe(rttMs, bitsPerSecond)}; ` +
    `measured ${describe(measuredRttMs, measuredBitsPerSecond)}` +
    (isAccurate(check) ? '' : '; warning: this machine did not reproduce the configured link')
  )
}

export function formatSpread(spread: Spread | null | undefined): string {
  if (spread === undefined) return ''
  if (spread === null) return 'unavailable'
  const [median, min, max] = [spread.median, spread.min, spread.max].map(formatNumber)
  return min === max ? median! : `${median} (${min}-${max})`
}

export function missesRate(
  settings: CaseResult['settings'],
  { summary }: CaseResult['sides'][number],
): boolean {
  // A run also includes the round trips that acknowledge and fetch its last record.
  const tailMs = 2 * (Number(settings['clientRttMs'] ?? 0) + Number(settings['brokerRttMs'] ?? 0))
  const expected = Number(settings['rate']) / (1 + tailMs / Number(settings['durationMs'] ?? 1))
  return (summary.recordsPerSecond?.median ?? Infinity) < RATE_SHORTFALL * expected
}

/** Keeps a sentence short. The tables have the rest. */
export function listSome(items: readonly string[]): string {
  const more = items.length - MAX_LISTED
  return [...items.slice(0, MAX_LISTED), ...(more > 0 ? [`and ${more} more`] : [])].join('; ')
}
