// Test runners replace the global timers and Date with fakes. The cluster has to keep running in
// real time, so it uses these functions, which are real whether the fakes were installed before or
// after this module was loaded.
import { performance } from 'node:perf_hooks'
import timers from 'node:timers'
import { correctedClock } from './corrected-clock.ts'
import { schedulerTimers } from './scheduler-timers.ts'

/** @sinonjs/fake-timers, which vitest and jest also use, attaches its clock to each fake. */
interface SinonFake {
  readonly clock?: Readonly<Record<string, unknown>> & { runMicrotasks(): void }
}

export const {
  setTimeout,
  clearTimeout,
  setInterval,
  clearInterval,
  setImmediate,
  clearImmediate,
} = realTimers()

export const queueMicrotask: (callback: () => void) => void = original(globalThis, 'queueMicrotask')

export const nextTick: (callback: () => void) => void = original(process, 'nextTick')

/** Bun fakes its clocks inside their native functions. Only another realm's `Date` stays real. */
const IS_BUN = process.versions['bun'] !== undefined

/** Milliseconds since the Unix epoch. */
export const wallClockMs: () => number = realDateNow()

/** Milliseconds on a monotonic clock. Spies do not replace the prototype's `now`. */
export const monotonicMs: () => number = IS_BUN
  ? correctedClock(performance.now.bind(performance), wallClockMs)
  : (Object.getPrototypeOf(performance) as typeof performance).now.bind(performance)

const hrtime = original(process, 'hrtime')

/** Milliseconds on a monotonic clock that all processes of this machine share, on Node. */
export function systemMonotonicMs(): number {
  if (IS_BUN) return monotonicMs()

  const [seconds, nanoseconds] = hrtime()
  return seconds * 1000 + nanoseconds / 1_000_000
}

/** Resolves after `delayMs` of real time. */
export function sleep(delayMs: number): Promise<void> {
  return new Promise((resolve) => void setTimeout(resolve, delayMs))
}

/** Resolves in the next iteration of the event loop. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => void setImmediate(resolve))
}

/** Two turns of the event loop include a poll, which reads what is already in sockets and pipes. */
export async function nextPoll(): Promise<void> {
  await nextTurn()
  await nextTurn()
}

/** How far a fake `Date` is ahead of the real time; 0 if `Date` is real. */
export function fakeDateOffsetMs(): number {
  return Date.now === wallClockMs ? 0 : Date.now() - wallClockMs()
}

/** Returns a function that runs the queue of a fake `process.nextTick`, or null if it is real. */
export function fakeTickRunner(): (() => void) | null {
  const { clock } = Reflect.get(process, 'nextTick') as SinonFake
  return clock === undefined ? null : () => clock.runMicrotasks()
}

function original<Owner, Name extends keyof Owner & string>(owner: Owner, name: Name): Owner[Name] {
  const saved = (owner[name] as SinonFake).clock?.[`_${name}`]
  return (saved ?? owner[name]) as Owner[Name]
}

function realTimers(): typeof schedulerTimers {
  const names = Object.keys(schedulerTimers) as (keyof typeof schedulerTimers)[]
  const found = names.map((name) => [name, original(timers, name)] as const)
  // The mocks of node:test have other names, and keep the originals in private fields.
  const areReal = found.every(([name, timer]) => timer.name === name)
  return areReal ? (Object.fromEntries(found) as typeof schedulerTimers) : schedulerTimers
}

function realDateNow(): () => number {
  const isNative = /^function now\(\) \{\s+\[native code\]/.test(String(Date.now))
  if (isNative && !IS_BUN) return Date.now

  // Once Bun has optimized a call of `Date.now`, it reads the clock of the caller's realm.
  return process.getBuiltinModule('node:vm').runInNewContext('() => Date.now()') as () => number
}
