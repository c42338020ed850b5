import { availableParallelism } from 'node:os'
import { defineConfig } from 'vitest/config'
import { speedUpProcesses } from './tools/build/current-main.ts'

speedUpProcesses()

/** These files count the handles of their process, or replace its timers or built-in modules. */
const OWN_PROCESS = ['fake-timers', 'leaks', 'platforms', 'start-failure'].map(
  (name) => `test/fixture/${name}.test.ts`,
)
const CORES = availableParallelism()
/** Each group of projects has its own number of workers. The groups run one after the other. */
const COMPUTING = { maxWorkers: CORES + 1, sequence: { groupOrder: 1 } }
/** Tests in real time mostly wait. Each worker has to load the sources, which limits their number. */
const WAITING = { maxWorkers: Math.min(3 * CORES, CORES + 8), sequence: { groupOrder: 2 } }
/** Simulations only compute, so their duration depends on the machine. */
const SIMULATION = { ...COMPUTING, testTimeout: 240_000 }

const project = (name: string, include: readonly string[], more = {}) => ({
  test: {
    name,
    include: [...include],
    testTimeout: 60_000,
    hookTimeout: 60_000,
    expect: { poll: { timeout: 30_000 } },
    // No module of ours keeps state, so a worker's files can share their imports.
    isolate: false,
    // The code runs faster when Node loads it itself.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    ...more,
  },
})

const DEFAULT_PROJECTS = [
  project('unit', ['test/*.test.ts', 'test/unit/**/*.test.ts'], {
    ...COMPUTING,
    setupFiles: ['test/support/property-seed.ts'],
  }),
  project('sim', ['test/sim/*.test.ts'], SIMULATION),
  // A group's projects start in alphabetical order, so the long command-line tests are not last.
  project('cli', ['test/{cli,compatibility,scenarios}/**/*.test.ts'], WAITING),
  project('own-process', OWN_PROCESS, { ...WAITING, isolate: true }),
  project('wire', ['test/{fixture,wire}/**/*.test.ts'], { ...WAITING, exclude: OWN_PROCESS }),
]

// Running every scenario takes minutes, so `npm run test:catalogue` does it instead of `npm test`.
const PROGRAMS = ['programs', 'live-lessons'].map((name) => `test/sim/catalogue/${name}.test.ts`)
const CATALOGUE = [
  project('simulated', ['test/sim/catalogue/*.test.ts'], {
    ...COMPUTING,
    exclude: PROGRAMS,
    maxConcurrency: 2,
    // CI runs these at a low priority.
    testTimeout: 900_000,
  }),
  project('programs', PROGRAMS, { ...SIMULATION, maxConcurrency: 2 }),
]

export default defineConfig(({ mode }) => ({
  test: {
    reporters: ['default', './tools/count-reporter.ts'],
    // For `npm run test:coverage`. Code that runs only in child processes is not counted.
    coverage: {
      include: [
        '{src,broker,connect,connectors,mirror,streams,registry,monitor,observer,simulator,fixture,chaos,cli}/**/*.ts',
      ],
      exclude: ['src/wire/{messages,records}/**'],
      reporter: ['text-summary', 'html'],
    },
    projects: mode === 'catalogue' ? CATALOGUE : DEFAULT_PROJECTS,
  },
}))
