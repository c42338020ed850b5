// Divides the deterministic tests between `npm test` and `npm run test:sim`.
// oxlint-disable vitest/valid-title, vitest/expect-expect -- The caller provides both.
import { it } from 'vitest'
import { LONG_TAG } from '../../../tools/tests/tiers.ts'

/** Options for a test or suite that `npm test` leaves to `npm run test:sim`. */
export const LONG: { tags: string[] } = { tags: [LONG_TAG] }

type Define<Args extends readonly unknown[]> = (
  name: string,
  test: (...args: Args) => void | Promise<void>,
) => void

/** Like `it.each`, but `npm test` runs only the first `count` cases, and `test:sim` the others. */
export function itSampled<Row extends readonly unknown[] | [unknown]>(
  cases: readonly Row[],
  count?: number,
): Define<[...Row]>
export function itSampled<Case>(cases: readonly Case[], count?: number): Define<[Case]>
export function itSampled(cases: readonly unknown[], count = 1): Define<unknown[]> {
  return (name, test) => {
    it.each(cases.slice(0, count))(name, test)
    it.each(cases.slice(count))(name, LONG, test)
  }
}
