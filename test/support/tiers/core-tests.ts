// Divides a suite outside the three tiers between `.ci/run` and `.ci/run --all`. Only test files may
// import this one, because `.ci/run` finds the core of a suite by that import.
import { CORE_TAG } from '../../../tools/tests/tiers.ts'

/** Options for a test or suite that every CI run includes. */
export const CORE: { tags: string[] } = { tags: [CORE_TAG] }

/** Options for generated tests, of which only some are in the core. */
export function coreIf(isCore: boolean): { tags: string[] } {
  return isCore ? CORE : { tags: [] }
}
