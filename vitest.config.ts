import { availableParallelism } from 'node:os'
import { defineConfig } from 'vitest/config'
import { speedUpProcesses } from './tools/build/current-main.ts'
import { CORE_TAG, LONG_TAG } from './tools/tests/tiers.ts'

speedUpProcesses()

/** These files count the handles of their process, or replace its timers or built-in modules. */
const OWN_PROCESS = ['fake-timers', 'leaks', 'platforms', 'start-failure'].map(
  (name) => `test/system/fixture/${name}.test.ts`,
)
const SETUP = ['test/support/tiers/cpu-time.ts', 'test/support/property-seed.ts']
/** kafkajs 2.2.4 passes a negative delay to setTimeout. */
const NODE_FLAGS = ['--disable-warning=TimeoutNegativeWarning']
const CORES = availableParallelism()
/** Each group of projects has its own number of workers. The groups run one after the other. */
const COMPUTING = { maxWorkers: CORES, sequence: { groupOrder: 1 } }
/** These tests also wait, but more workers would starve their processes, which have timeouts. */
const SYSTEM = {
  maxWorkers: CORES + 1,
  sequence: { groupOrder: 2 },
  globalSetup: ['test/support/tiers/current-build.ts'],
  setupFiles: [
    ...SETUP,
    'test/support/tiers/provoked-warnings.ts',
    'test/support/tiers/budget-guard.ts',
  ],
  execArgv: [...NODE_FLAGS, '--disable-warning=KafketteWarning'],
}
/** Simulations only compute, so their duration depends on the machine. */
const SIMULATION = { ...COMPUTING, testTimeout: 240_000 }
/** CI runs the long simulations at a low priority. */
const LOW_PRIORITY_TIMEOUT_MS = 900_000

const project = (name: string, include: readonly string[], more = {}) => ({
  test: {
    name,
    include: [...include],
    testTimeout: 60_000,
    hookTimeout: 60_000,
    expect: { poll: { timeout: 30_000 } },
    setupFiles: SETUP,
    tags: [{ name: LONG_TAG, timeout: LOW_PRIORITY_TIMEOUT_MS }, { name: CORE_TAG }],
    execArgv: NODE_FLAGS,
    // No module of ours keeps state, so a worker's files can share their imports.
    isolate: false,
    // The code runs faster when Node loads it itself.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    ...more,
  },
})

/** tools/tests/tiers.ts assigns these to `npm test`, `test:sim` and `test:system`. */
const DEFAULT_PROJECTS = [
  project('deterministic', ['test/{unit,sim}/**/*.test.ts'], {
    ...SIMULATION,
    setupFiles: [...SETUP, 'test/support/tiers/unit-guard.ts'],
  }),
  // The checks of the repository are here because one of them runs npm.
  project('smoke', ['test/*.test.ts', 'test/smoke/**/*.test.ts'], COMPUTING),
  project('system', ['test/{compatibility,system}/**/*.test.ts'], {
    ...SYSTEM,
    exclude: OWN_PROCESS,
  }),
  project('own-process', OWN_PROCESS, { ...SYSTEM, isolate: true }),
]

// Running every scenario takes minutes, so `npm run test:catalogue` does it instead of `npm test`.
const PROGRAMS = ['programs', 'live-lessons'].map((name) => `test/catalogue/${name}.test.ts`)
const CATALOGUE = [
  project('simulated', ['test/catalogue/*.test.ts'], {
    ...COMPUTING,
    exclude: PROGRAMS,
    maxConcurrency: 2,
    testTimeout: LOW_PRIORITY_TIMEOUT_MS,
  }),
  project('programs', PROGRAMS, { ...SIMULATION, maxConcurrency: 2 }),
]

// Complete searches of `kafkette chaos` take minutes too, so they have `npm run test:chaos`.
const CHAOS = [project('chaos', ['test/chaos/*.test.ts'], { ...SYSTEM, testTimeout: 300_000 })]

const PROJECTS_BY_MODE: Record<string, typeof DEFAULT_PROJECTS> = {
  catalogue: CATALOGUE,
  chaos: CHAOS,
}

export default defineConfig(({ mode }) => ({
  test: {
    reporters: ['./tools/tests/reporter.ts'],
    // For `npm run test:coverage`. Code that runs only in child processes is not counted.
    coverage: {
      include: [
        '{src,broker,platform,connect,connectors,failures,fixture,containers,dashboard/!(app),scenarios/simulator,scenarios/chaos,cli}/**/*.ts',
      ],
      exclude: ['src/wire/{messages,records}/**'],
      reporter: ['text-summary', 'html'],
    },
    projects: PROJECTS_BY_MODE[mode] ?? DEFAULT_PROJECTS,
  },
}))
