import { vi } from 'vitest'

/** The real-time limit for waits. Vitest's default of one second is too short on a busy machine. */
export const PATIENCE_MS = 30_000

/** Resolves when the check no longer throws; rejects with its last error. */
export function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, PATIENCE_MS)
}
