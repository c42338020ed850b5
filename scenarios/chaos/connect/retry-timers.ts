// Shortens the backoffs of a bundled connector, but never so that it gives up during an outage
// that it would survive in production.
import type { Changes, Settings } from './systems/settings.ts'

const MIN_BACKOFF_MS = 300
/** An outage can end late on a busy machine. */
const MARGIN_MS = 2000

export interface RetryTimer {
  readonly backoff: readonly [setting: string, defaultMs: number]
  /** The setting for the number of retries, and its default. A negative count is unlimited. */
  readonly retries: readonly [setting: string, defaultCount: number]
}

export function shortenBackoffs(
  settings: Settings,
  timers: readonly RetryTimer[],
  outageMs: number,
): Changes {
  const valueOf = ([name, fallback]: readonly [string, number]): number =>
    Number(settings[name] ?? fallback)

  return Object.fromEntries(
    timers.flatMap(({ backoff, retries }) => {
      // Some counts include the first attempt.
      const waits = valueOf(retries) < 0 ? Infinity : Math.max(1, valueOf(retries) - 1)
      const neededMs = Math.max(MIN_BACKOFF_MS, Math.ceil((outageMs + MARGIN_MS) / waits))
      return neededMs < valueOf(backoff) ? [[backoff[0], `${neededMs}`]] : []
    }),
  )
}
