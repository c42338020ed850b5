// Runs a file operation at once, or in later events as libuv's thread pool would.
import { AsyncResource } from 'node:async_hooks'
import { types } from 'node:util'
import type { Runtime } from '../runtime.ts'

/** Constant, so that steps complete in the order in which they were requested. */
const STEP_MS = 0.125

export type Callback = (error: unknown, ...results: unknown[]) => void

function* stepsOf(operation: () => unknown): Generator {
  const result = operation()
  return types.isGeneratorObject(result) ? yield* result : result
}

export function runNow(operation: () => unknown): unknown {
  const steps = stepsOf(operation)
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
  }
}

export function runLater(runtime: Runtime, operation: () => unknown, callback: Callback): void {
  const steps = stepsOf(operation)
  const handle = runtime.openHandle()
  const context = new AsyncResource('FSREQCALLBACK')

  function schedule(): void {
    runtime.clock.after(STEP_MS, 'fs', () => context.runInAsyncScope(advance))
  }

  function advance(): void {
    let step: IteratorResult<unknown, unknown>
    try {
      step = steps.next()
    } catch (error) {
      if (!runtime.isAlive) throw error
      handle.unref()
      return callback(error)
    }
    if (!step.done) return schedule()

    handle.unref()
    if (step.value === undefined) callback(null)
    else callback(null, step.value)
  }

  schedule()
}

export function runAsPromise(runtime: Runtime, operation: () => unknown): Promise<unknown> {
  return new Promise((resolve, reject) => {
    runLater(runtime, operation, (error, result) =>
      error === null ? resolve(result) : reject(error),
    )
  })
}
