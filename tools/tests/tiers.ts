import { existsSync, readFileSync } from 'node:fs'

/** The tag of the deterministic tests that `npm test` leaves to `npm run test:sim`. */
export const LONG_TAG = 'long'
/** In a suite outside the tiers, the tag of the tests that `.ci/run` does not leave to `--all`. */
export const CORE_TAG = 'core'

/** A part of the test suite, named after its npm script. Each test is in exactly one tier. */
export interface Tier {
  readonly script: string
  readonly contents: string
  /** Names of projects in vitest.config.ts. */
  readonly projects: readonly string[]
  readonly length: 'short' | 'long' | 'any'
}

export const TIERS: readonly Tier[] = [
  {
    script: 'test',
    contents: 'unit tests, a few seeds of each simulation, and smoke tests',
    projects: ['deterministic', 'smoke'],
    length: 'short',
  },
  {
    script: 'test:sim',
    contents: 'the remaining seeds and the long simulations',
    projects: ['deterministic', 'smoke'],
    length: 'long',
  },
  {
    script: 'test:system',
    contents: 'tests with real processes and sockets',
    projects: ['system', 'own-process'],
    length: 'any',
  },
]

declare module 'vitest' {
  interface ProvidedContext {
    /** Set by the npm scripts, and absent if vitest is run directly. */
    tiers?: readonly Tier[]
  }
  interface TaskMeta {
    /** The CPU time of a file, if its project measures it. */
    cpuMs?: number
  }
}

export function includesTest({ length }: Tier, tags: readonly string[]): boolean {
  return length === 'any' || length === (tags.includes(LONG_TAG) ? 'long' : 'short')
}

/** Saves `test:sim` from loading every file to see its tags. The reporter checks the assumption. */
export function mayHaveLongTests(file: string): boolean {
  // The file may have been moved during the run.
  return !existsSync(file) || readFileSync(file, 'utf8').includes('/long-tests.ts')
}
