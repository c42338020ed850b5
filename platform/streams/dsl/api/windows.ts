import { ConfigError } from '../../../../src/base/errors.ts'
import { checkIntegerOption } from '../../../../src/base/option-checks.ts'
import { checkOptions } from './arguments.ts'

const MAX_MS = Number.MAX_SAFE_INTEGER

export interface WindowOptions {
  /** How long after its end, in stream time, a window still accepts records. Default: 0. */
  readonly graceMs?: number
}

export interface TimeWindowOptions extends WindowOptions {
  readonly sizeMs: number
  /** The distance between window starts, at most `sizeMs`. Default: `sizeMs` (tumbling windows). */
  readonly advanceMs?: number
}

export interface SlidingWindowOptions extends WindowOptions {
  /** The largest distance between two records of one window. */
  readonly timeDifferenceMs: number
}

export interface SessionWindowOptions extends WindowOptions {
  /** The largest distance between two consecutive records of one session. */
  readonly inactivityGapMs: number
}

export interface JoinWindowOptions extends WindowOptions {
  /** The default of both `beforeMs` and `afterMs`. */
  readonly timeDifferenceMs?: number
  /** How much earlier than the left record the right record may be. */
  readonly beforeMs?: number
  /** How much later than the left record the right record may be. */
  readonly afterMs?: number
}

/** Tumbling or hopping windows. They are aligned to the epoch and exclude their end. */
export class TimeWindows {
  readonly kind = 'time'
  readonly sizeMs: number
  readonly advanceMs: number
  readonly graceMs: number

  private constructor(options: TimeWindowOptions) {
    this.graceMs = checkGrace('TimeWindows.of()', options, ['sizeMs', 'advanceMs'])
    const { sizeMs, advanceMs = sizeMs } = options
    this.sizeMs = checkIntegerOption('sizeMs', sizeMs, 1, MAX_MS)
    this.advanceMs = checkIntegerOption('advanceMs', advanceMs, 1, sizeMs)
  }

  /** Throws `ConfigError` for an invalid option. */
  static of(options: TimeWindowOptions): TimeWindows {
    return new TimeWindows(options)
  }
}

/** One window for each distinct set of records within a time difference (KIP-450). */
export class SlidingWindows {
  readonly kind = 'sliding'
  readonly timeDifferenceMs: number
  readonly graceMs: number

  private constructor(options: SlidingWindowOptions) {
    this.graceMs = checkGrace('SlidingWindows.of()', options, ['timeDifferenceMs'])
    const { timeDifferenceMs } = options
    this.timeDifferenceMs = checkIntegerOption('timeDifferenceMs', timeDifferenceMs, 0, MAX_MS)
  }

  /** Throws `ConfigError` for an invalid option. */
  static of(options: SlidingWindowOptions): SlidingWindows {
    return new SlidingWindows(options)
  }
}

/** Periods of activity of a key. A record that bridges two sessions merges them. */
export class SessionWindows {
  readonly kind = 'session'
  readonly inactivityGapMs: number
  readonly graceMs: number

  private constructor(options: SessionWindowOptions) {
    this.graceMs = checkGrace('SessionWindows.of()', options, ['inactivityGapMs'])
    this.inactivityGapMs = checkIntegerOption('inactivityGapMs', options.inactivityGapMs, 0, MAX_MS)
  }

  /** Throws `ConfigError` for an invalid option. */
  static of(options: SessionWindowOptions): SessionWindows {
    return new SessionWindows(options)
  }
}

/** Two records match if `left - beforeMs <= right <= left + afterMs` holds for their timestamps. */
export class JoinWindows {
  readonly kind = 'join'
  readonly beforeMs: number
  readonly afterMs: number
  readonly graceMs: number

  private constructor(options: JoinWindowOptions) {
    const known = ['timeDifferenceMs', 'beforeMs', 'afterMs']
    this.graceMs = checkGrace('JoinWindows.of()', options, known)
    const { timeDifferenceMs, beforeMs = timeDifferenceMs, afterMs = timeDifferenceMs } = options
    if (beforeMs === undefined || afterMs === undefined) {
      throw new ConfigError('JoinWindows.of() needs timeDifferenceMs, or both beforeMs and afterMs')
    }
    checkIntegerOption('timeDifferenceMs', timeDifferenceMs ?? 0, 0, MAX_MS)
    this.beforeMs = checkIntegerOption('beforeMs', beforeMs, -MAX_MS, MAX_MS)
    this.afterMs = checkIntegerOption('afterMs', afterMs, -MAX_MS, MAX_MS)
    if (beforeMs + afterMs < 0) {
      throw new ConfigError(
        `beforeMs + afterMs must not be negative, but they are ${beforeMs} and ${afterMs}`,
      )
    }
  }

  /** Throws `ConfigError` for an invalid option. */
  static of(options: JoinWindowOptions): JoinWindows {
    return new JoinWindows(options)
  }
}

function checkGrace(factory: string, options: WindowOptions, known: readonly string[]): number {
  checkOptions(factory, options, [...known, 'graceMs'])
  return checkIntegerOption('graceMs', options.graceMs ?? 0, 0, MAX_MS)
}
