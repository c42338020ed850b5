import { vi } from 'vitest'

/** How long a test waits in real time for what must come. Vitest's one second is too short for a busy machine. */
export const PATIENCE_MS = 30_000

/** Resolves when the check no longer throws; rejects with its last error. */
export function eventually(check: () => void): Promise<void> {
  return vi.waitFor(check, PATIENCE_MS)
}
