import { onTestFinished } from 'vitest'
import { budget } from '../../src/real/memory-budget.ts'

export const MIB = 1024 * 1024

/** Lowers a limit of this process until the test ends. */
export function lowerBudget(mib: number, limit: 'limitBytes' | 'heapBytes' = 'limitBytes'): void {
  const before = budget[limit]
  budget[limit] = mib * MIB
  onTestFinished(() => void (budget[limit] = before))
}
