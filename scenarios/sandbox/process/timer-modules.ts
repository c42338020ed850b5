// The timers of a service, and `node:timers/promises`.
import { promisify } from 'node:util'
import { createTimers, type Timeout, type TimerFunctions } from '../timers.ts'
import { abortError } from '../coded-errors.ts'
import type { Members } from '../module-copy.ts'
import type { ProcessContext } from './context.ts'

const DAY_MS = 86_400_000
const BACKOFF_FACTOR = 50
const MAX_BACKOFF_MS = 10_000

interface WaitOptions {
  readonly signal?: AbortSignal
  readonly ref?: boolean
}

export function createServiceTimers(context: ProcessContext): TimerFunctions {
  const { loop } = context
  const openHandle = context.openHandle.bind(context)
  const timers = createTimers({ clock: loop, overdueDelayMs, openHandle, bind: loop.bind })

  for (const name of ['setTimeout', 'setImmediate'] as const) {
    const get = (): unknown => (context.builtin('timers/promises') as Members)[name]
    Object.defineProperty(timers[name], promisify.custom, { get })
  }

  // Libraries tell Node's timers from a test runner's mocks by their names.
  return {
    ...timers,
    clearTimeout: (timer) => timers.clearTimeout(timer),
    clearInterval: (timer) => timers.clearInterval(timer),
    clearImmediate: (timer) => timers.clearImmediate(timer),
  }
}

/**
 * On each connection, kafkajs keeps setting a timer for a deadline in 1970. A chain with a recent
 * deadline is a periodic job that is catching up, which it could never do with a backoff.
 */
function overdueDelayMs(requestedMs: number, chain: number): number {
  return requestedMs > -DAY_MS ? 1 : Math.min(BACKOFF_FACTOR ** chain, MAX_BACKOFF_MS)
}

export function createTimerPromises({ timers }: ProcessContext): Members {
  const setTimeout = (delayMs?: number, value?: unknown, options?: WaitOptions): Promise<unknown> =>
    wait((done) => timers.setTimeout(done, delayMs, value), options)
  const setImmediate = (value?: unknown, options?: WaitOptions): Promise<unknown> =>
    wait((done) => timers.setImmediate(done, value), options)

  async function* setInterval(
    delayMs?: number,
    value?: unknown,
    options?: WaitOptions,
  ): AsyncGenerator {
    let due = 0
    let wake: ((value: unknown) => void) | undefined
    const timer = timers.setInterval(() => {
      due += 1
      wake?.(value)
    }, delayMs)
    const resume = (done: (value: unknown) => void): Timeout => {
      wake = done
      return timer
    }

    try {
      for (;;) {
        if (due === 0 || options?.signal?.aborted === true) await wait(resume, options)
        due -= 1
        yield value
      }
    } finally {
      timer.close()
    }
  }

  const scheduler = {
    wait: (delayMs: number, options?: WaitOptions) => setTimeout(delayMs, undefined, options),
    yield: () => setImmediate(),
  }
  return { setTimeout, setImmediate, setInterval, scheduler }
}

function wait(
  start: (done: (value: unknown) => void) => Timeout,
  { signal, ref = true }: WaitOptions = {},
): Promise<unknown> {
  if (signal?.aborted === true) return Promise.reject(abortError(signal.reason))

  return new Promise((resolve, reject) => {
    const onAbort = (): void => {
      timer.close()
      reject(abortError(signal?.reason))
    }
    const timer = start((value) => {
      signal?.removeEventListener('abort', onAbort)
      resolve(value)
    })

    if (!ref) timer.unref()
    signal?.addEventListener('abort', onAbort, { once: true })
  })
}
