import { TimeoutError } from '../../src/base/errors.ts'

const CONCURRENT_JOBS = 16

/** Runs `job` for every item, a few at a time. Rejects with the first error, after all have run. */
export async function forEach<T>(
  items: readonly T[],
  job: (item: T) => Promise<void>,
): Promise<void> {
  const errors: unknown[] = []
  const queue = items.values()
  const work = async (): Promise<void> => {
    for (const item of queue) {
      try {
        await job(item)
      } catch (error) {
        errors.push(error)
        // Each remaining item would wait for the same timeout.
        if ((error as Error).cause instanceof TimeoutError) return
      }
    }
  }
  await Promise.all(Array.from({ length: CONCURRENT_JOBS }, work))
  if (errors.length > 0) throw errors[0]
}
