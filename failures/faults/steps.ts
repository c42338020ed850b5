// The simulator runs its events synchronously, so it cannot await a promise. A fault is therefore a
// generator: it runs without interruption until it has to wait, in real and in virtual time.

/** Calls one of its arguments when the wait is over, which may be at once. */
type Wait = (resume: (value: unknown) => void, fail: (error: unknown) => void) => void

/** Work that may wait. Call it with `yield*`. */
export type Steps<T = void> = Generator<Wait, T, unknown>

/** The result of a function that waits in some implementations only. */
export type MaybeSteps<T = void> = Steps<T> | T

export function* wait<T>(
  begin: (resume: (value: T) => void, fail: (error: unknown) => void) => void,
): Steps<T> {
  return (yield begin) as T
}

export function* resultOf<T>(result: MaybeSteps<T>): Steps<T> {
  return isSteps(result) ? yield* result : result
}

export function fromPromise<T>(promise: Promise<T>): Steps<T> {
  // The steps may begin later, and a rejection until then would count as unhandled.
  promise.catch(() => undefined)
  return wait((resume, fail) => void promise.then(resume, fail))
}

export function toPromise<T>(steps: MaybeSteps<T>): Promise<T> {
  return new Promise((resolve, reject) => runSteps(steps, resolve, reject))
}

/** Runs the steps until their first wait, and later whenever a wait ends. */
export function runSteps<T>(
  work: MaybeSteps<T>,
  done: (value: T) => void,
  fail: (error: unknown) => void,
): void {
  const steps = resultOf(work)

  const advance = (step: () => IteratorResult<Wait, T>): void => {
    let next: IteratorResult<Wait, T>
    try {
      next = step()
    } catch (error) {
      return fail(error)
    }
    if (next.done === true) return done(next.value)

    next.value(
      (value) => advance(() => steps.next(value)),
      (error) => advance(() => steps.throw(error)),
    )
  }

  advance(() => steps.next())
}

/** Runs steps that nobody waits for. An error in them is a bug, so it is rethrown. */
export function launch(steps: MaybeSteps<unknown>): void {
  runSteps(
    steps,
    () => undefined,
    (error) => {
      throw error
    },
  )
}

/** Returns whether the steps ended without an error. */
export function* attempt(steps: Steps): Steps<boolean> {
  try {
    yield* steps
    return true
  } catch {
    return false
  }
}

/** Runs the steps concurrently. When all of them have ended, it throws the first error. */
export function* together(all: readonly MaybeSteps<unknown>[]): Steps {
  if (all.length === 0) return

  const errors: unknown[] = []
  let running = all.length

  yield* wait<void>((resume) => {
    const end = (): void => {
      running -= 1
      if (running === 0) resume()
    }
    const fail = (error: unknown): void => {
      errors.push(error)
      end()
    }
    for (const steps of all) runSteps(steps, end, fail)
  })

  if (errors.length > 0) throw errors[0]
}

function isSteps<T>(value: MaybeSteps<T>): value is Steps<T> {
  return Object.prototype.toString.call(value) === '[object Generator]'
}
