import type { SimWorld } from '../../../src/sim/sim-world.ts'

const MAX_STEPS = 2_000_000

type Outcome<T> =
  | { readonly kind: 'open' }
  | { readonly kind: 'value'; readonly value: T }
  | { readonly kind: 'error'; readonly error: unknown }

/**
 * Awaits a promise that depends on the simulation, by running events and promise callbacks
 * alternately. Rejects if the promise rejects or is still pending after `limitMs`.
 */
export async function settle<T>(
  world: SimWorld,
  promise: Promise<T>,
  limitMs = 600_000,
): Promise<T> {
  let outcome: Outcome<T> = { kind: 'open' }
  promise.then(
    (value) => (outcome = { kind: 'value', value }),
    (error: unknown) => (outcome = { kind: 'error', error }),
  )
  const limitUs = world.scheduler.nowUs + limitMs * 1000
  for (let step = 0; step < MAX_STEPS; step += 1) {
    await turn()
    const now = outcome as Outcome<T>
    if (now.kind === 'value') return now.value
    if (now.kind === 'error') throw now.error
    if (!world.scheduler.step(limitUs)) throw new Error(`not settled within ${limitMs} ms`)
  }
  throw new Error(`not settled within ${MAX_STEPS} events`)
}

/** Runs the world for `ms`, letting promise callbacks run between events. */
export async function settleFor(world: SimWorld, ms: number): Promise<void> {
  const limitUs = world.scheduler.nowUs + ms * 1000
  do await turn()
  while (world.scheduler.step(limitUs))
  world.scheduler.runUntilUs(limitUs)
  await turn()
}

function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}
