import { TimeoutError } from '../base/errors.ts'
import type { Clock } from '../ports/clock.ts'
import { NodeClock } from './node-clock.ts'

const SYSTEM_CLOCK = new NodeClock()

export interface WaitLimits {
  /** `Infinity` waits without limit. */
  readonly timeoutMs: number
  /** Default: the system clock, even if a test has installed fake timers. */
  readonly clock?: Clock
  /** Rejects the wait with the signal's reason. */
  readonly signal?: AbortSignal | null | undefined
}

export interface PollOptions extends WaitLimits {
  /** Default 20 ms. */
  readonly everyMs?: number
  /** Abandons a probe that is still pending at the timeout. Default false: its result counts. */
  readonly abandonsProbe?: boolean
  /** The first probe is not abandoned sooner than this. Default 0. */
  readonly firstProbeMs?: number
}

export interface UntilOptions extends PollOptions {
  readonly what: string
  /** Describes the current state for the timeout error. */
  readonly state?: () => string
}

type Probe<T> = () => Promise<T | null | false> | T | null | false

/** Polls until `probe` returns neither null nor false. Throws `TimeoutError`. */
export async function until<T>(options: UntilOptions, probe: Probe<T>): Promise<T> {
  const seen = await poll(options, probe)
  if (seen !== null) return seen
  const state = options.state === undefined ? '' : `; ${options.state()}`
  throw new TimeoutError(`waited ${options.timeoutMs} ms for ${options.what}${state}`)
}

/** Like `until`, but returns null after the timeout. */
export async function poll<T>(options: PollOptions, probe: Probe<T>): Promise<T | null> {
  const { clock = SYSTEM_CLOCK, signal, everyMs = 20, abandonsProbe = false } = options
  const deadlineMs = clock.monoMs() + options.timeoutMs
  const leftMs = (): number => deadlineMs - clock.monoMs()
  for (let minMs = options.firstProbeMs ?? 0; ; minMs = 0) {
    signal?.throwIfAborted()
    const timeoutMs = abandonsProbe ? Math.max(minMs, leftMs()) : Infinity
    const probing = Promise.resolve(probe()).then((seen) => ({ seen }))
    const result = await within({ timeoutMs, clock, signal }, probing)
    if (result === undefined) return null
    if (result.seen !== null && result.seen !== false) return result.seen
    if (leftMs() <= 0) return null
    const pause = { timeoutMs: Math.min(everyMs, leftMs()), clock, signal }
    await within(pause, new Promise(() => undefined))
  }
}

/** Settles like `promise`, or resolves with undefined after the timeout. */
export async function within<T>(limits: WaitLimits, promise: Promise<T>): Promise<T | undefined> {
  const { timeoutMs, clock = SYSTEM_CLOCK, signal } = limits
  const { promise: limit, resolve, reject } = Promise.withResolvers<undefined>()
  const timer = clock.after(Math.max(0, timeoutMs), 'until', () => resolve(undefined))
  const onAbort = (): void => reject(signal?.reason)
  if (signal?.aborted === true) onAbort()
  signal?.addEventListener('abort', onAbort)
  try {
    return await Promise.race([limit, promise])
  } finally {
    clock.cancel(timer)
    signal?.removeEventListener('abort', onAbort)
  }
}
