import { inspect } from 'node:util'
import type { Cluster } from '../../fixture/index.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import type { CheckEntry } from './history/evidence.ts'
import { quote } from './record-id.ts'
import type { CustomExpectation, RunContext } from './scenario.ts'
import { isObject } from '../../src/base/is-object.ts'

/** Throws `ConfigError` for a result that would pass whatever has happened. */
export async function runCustomCheck(
  { name, check }: CustomExpectation,
  cluster: Cluster,
  run: RunContext,
): Promise<Pick<CheckEntry, 'result' | 'detail'>> {
  let value: unknown
  try {
    value = await check(cluster, run)
  } catch (error) {
    // The check may have used another copy of the package, so `instanceof` would not do.
    if (isObject(error) && error['code'] === 'CHECK_INCONCLUSIVE') {
      return { result: 'undecided', detail: `could not decide: ${messageOf(error)}` }
    }
    return { result: 'failed', detail: messageOf(error) }
  }

  const mistake = describeMistake(value)
  if (mistake !== null) {
    throw new ConfigError(
      `check ${quote(name)} returned ${mistake}; to fail, throw or return false`,
    )
  }

  if (isAmbiguous(value)) {
    const text = inspect(value, { maxArrayLength: 5, depth: 1, breakLength: Infinity })
    const detail = `returned ${text}, which could mean a pass or a failure; return a boolean, or throw to fail`
    return { result: 'undecided', detail }
  }

  if (value === false) return { result: 'failed', detail: 'it returned false' }
  return { result: 'passed', detail: typeof value === 'string' ? value : '' }
}

/** Whether a result is a list or a count, which could mean either the missing or the stored IDs. */
function isAmbiguous(result: unknown): boolean {
  if (result === null || typeof result === 'number' || typeof result === 'bigint') return true
  // This is what `Promise.all` makes of several checks that have passed.
  const hasPassed = (each: unknown): boolean => each === undefined || each === true
  if (Array.isArray(result) && result.length > 0 && result.every(hasPassed)) return false
  return typeof result === 'object' && Symbol.iterator in result
}

/** Recognizes the results of checks that would pass whatever has happened. */
function describeMistake(result: unknown): string | null {
  if (typeof result === 'function') return 'a function without calling it'
  if (result instanceof Error) return `an error (${result.message})`
  const isComparison = ['missing', 'duplicated', 'reordered'].every((key) => key in Object(result))
  return isComparison ? 'the result of compareRecords' : null
}
