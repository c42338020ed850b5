// A setup file. The files of a worker share one memory budget, so a leak must fail the file that caused it.
import { afterAll, expect } from 'vitest'
import { budget } from '../../../src/real/memory-budget.ts'
import { eventually } from '../eventually.ts'

const earlierBytes = budget.reservedBytes

afterAll(() =>
  eventually(() =>
    expect(budget.reservedBytes, 'bytes reserved for requests').toBeLessThanOrEqual(earlierBytes),
  ),
)
