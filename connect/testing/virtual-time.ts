import type { Clock, Timer } from '../../src/ports/clock.ts'
import { monotonicMs, nextTurn, sleep } from '../../src/real/system-timers.ts'
import { Scheduler, type ScheduledEvent } from '../../src/sim/scheduler.ts'
import { isPromise } from '../api/maybe-promise.ts'
import type { AnyPlugin, AsyncConverterPlugin } from '../api/plugin-types.ts'
import { convertsHeaders } from '../config/plugin-settings.ts'
import { unlessAborted } from '../runtime/waiting.ts'

/** The maximum ratio of virtual time to real time while a test waits. */
const PACE = 2000
/** The ratio while a file, socket or child process is active, so that real I/O can keep up. */
const BUSY_PACE = 20
const BUSY = /^(FSReq|GetAddrInfo|TCPSocket|TCPConnect|TLS|PipeConnect|UDP|ProcessWrap)/
/** The virtual time that a wait may consume before pacing applies. */
const UNPACED_MS = 100

/** Time that advances only in `advance` and `until`. */
export class VirtualTime {
  readonly #scheduler = new Scheduler()
  readonly #epochMs: number
  #held = 0

  constructor(epochMs: number) {
    this.#epochMs = epochMs
  }

  get nowMs(): number {
    return this.#scheduler.nowMs
  }

  clock(): VirtualClock {
    return new VirtualClock(this.#scheduler, this.#epochMs)
  }

  /** Makes `until` run in real time while the promise is pending. */
  hold(promise: Promise<unknown>): void {
    const release = (): void => void (this.#held -= 1)
    this.#held += 1
    promise.then(release, release)
  }

  /** Advances time without pacing. */
  async advance(ms: number): Promise<void> {
    const limitUs = this.#scheduler.nowUs + ms * 1000
    do await nextTurn()
    while (this.#scheduler.step(limitUs))
    this.#scheduler.runUntilUs(limitUs)
    await nextTurn()
  }

  /** Advances time until `isDone` returns true. Returns false if `limitMs` elapses first. */
  async until(isDone: () => boolean, limitMs: number): Promise<boolean> {
    const startMs = this.nowMs
    let lastRealMs = monotonicMs()
    let allowedMs = UNPACED_MS
    let wasHeld = false
    for (;;) {
      await nextTurn()
      if (isDone()) return true
      const realMs = monotonicMs()
      const pace = isBusy() ? BUSY_PACE : PACE
      allowedMs += (realMs - lastRealMs) * (wasHeld || this.#held > 0 ? 1 : pace)
      wasHeld = this.#held > 0
      lastRealMs = realMs
      const limitUs = (startMs + Math.min(allowedMs, limitMs)) * 1000
      if (this.#scheduler.step(limitUs)) continue
      if (allowedMs >= limitMs) {
        this.#scheduler.runUntilUs(Math.max(limitUs, this.#scheduler.nowUs))
        await nextTurn()
        return isDone()
      }
      await sleep(1)
    }
  }
}

function isBusy(): boolean {
  return process.getActiveResourcesInfo().some((name) => BUSY.test(name))
}

class VirtualTimer implements Timer {
  readonly tag: string
  readonly event: ScheduledEvent

  constructor(tag: string, event: ScheduledEvent) {
    this.tag = tag
    this.event = event
  }
}

/** A clock whose timers no longer fire after `stop`, like those of a killed process. */
export class VirtualClock implements Clock {
  readonly steady: Clock = this
  readonly #scheduler: Scheduler
  readonly #epochMs: number
  #isStopped = false

  constructor(scheduler: Scheduler, epochMs: number) {
    this.#scheduler = scheduler
    this.#epochMs = epochMs
  }

  monoMs(): number {
    return this.#scheduler.nowMs
  }

  wallMs(): number {
    return Math.floor(this.#epochMs + this.#scheduler.nowMs)
  }

  after(delayMs: number, tag: string, fn: () => void): Timer {
    const run = (): void => {
      if (!this.#isStopped) fn()
    }
    return new VirtualTimer(tag, this.#scheduler.after(delayMs * 1000, tag, run))
  }

  cancel(timer: Timer): void {
    this.#scheduler.cancel((timer as VirtualTimer).event)
  }

  stop(): void {
    this.#isStopped = true
  }
}

/** Keeps virtual time from reaching a test's timeout while a converter waits for real I/O. */
export function paceConverter(plugin: AnyPlugin, time: VirtualTime): AnyPlugin {
  if (convertsHeaders(plugin)) return plugin
  const { kind, className, version, config } = plugin
  const paced: AsyncConverterPlugin = {
    ...{ kind, className, version, config },
    convertsHeaders: false,
    validate: (properties) => plugin.validate?.(properties) ?? [],
    create: (properties, use, context) => {
      const converter = plugin.create(properties, use, context)
      const closed = new AbortController()
      const hold = <T>(result: T | Promise<T>): T | Promise<T> => {
        if (isPromise(result)) time.hold(unlessAborted(result, closed.signal))
        return result
      }
      return {
        fromConnectData: (topic, schema, value) =>
          hold(converter.fromConnectData(topic, schema, value)),
        toConnectData: (topic, bytes) => hold(converter.toConnectData(topic, bytes)),
        close: () => {
          closed.abort()
          converter.close?.()
        },
      }
    },
  }
  return paced
}
