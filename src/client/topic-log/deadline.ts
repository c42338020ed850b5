import { TimeoutError } from '../../base/errors.ts'
import type { Clock } from '../../ports/clock.ts'

/** Settles like `promise`, or rejects with `TimeoutError` after `ms`. */
export function within<T>(
  clock: Clock,
  ms: number,
  operation: string,
  promise: Promise<T>,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = clock.after(Math.max(0, ms), 'connect.within', () => {
      reject(new TimeoutError(`${operation} took longer than ${ms} ms`))
    })
    promise.then(
      (value) => {
        clock.cancel(timer)
        resolve(value)
      },
      (error: unknown) => {
        clock.cancel(timer)
        // oxlint-disable-next-line prefer-promise-reject-errors -- passed on unchanged
        reject(error)
      },
    )
  })
}
