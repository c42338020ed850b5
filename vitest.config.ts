import { join } from 'node:path'
import { env } from 'node:process'
import { defineConfig } from 'vitest/config'

// Workers and the processes that tests start would otherwise each compile the sources again.
env['NODE_COMPILE_CACHE'] ??= join(import.meta.dirname, 'node_modules/.cache/node-compile')

/** These files count the handles of their process, or replace its timers or built-in modules. */
const OWN_PROCESS = ['fake-timers', 'leaks', 'platforms', 'start-failure'].map(
  (name) => `test/fixture/${name}.test.ts`,
)
/** Simulations only compute, so their duration depends on the machine. */
const SIMULATION = { testTimeout: 240_000 }

const project = (name: string, include: readonly string[], more = {}) => ({
  test: {
    name,
    include: [...include],
    testTimeout: 60_000,
    hookTimeout: 60_000,
    expect: { poll: { timeout: 30_000 } },
    // The code runs faster when Node loads it itself.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    ...more,
  },
})

// No module of ours keeps state, so with `isolate: false` a worker's files can share their imports.
const DEFAULT_PROJECTS = [
  project('unit', ['test/*.test.ts', 'test/unit/**/*.test.ts'], {
    isolate: false,
    setupFiles: ['test/support/property-seed.ts'],
  }),
  project('sim', ['test/sim/*.test.ts'], SIMULATION),
  project('wire', ['test/wire/**/*.test.ts', 'test/fixture/**/*.test.ts'], {
    isolate: false,
    exclude: OWN_PROCESS,
  }),
  project('cli', [
    'test/cli/**/*.test.ts',
    'test/compatibility/**/*.test.ts',
    'test/scenarios/**/*.test.ts',
    ...OWN_PROCESS,
  ]),
]

// Running every scenario takes minutes, so `npm run test:catalogue` does it instead of `npm test`.
const CATALOGUE = project('catalogue', ['test/sim/catalogue/*.test.ts'], {
  ...SIMULATION,
  maxConcurrency: 2,
})

export default defineConfig(({ mode }) => ({
  test: {
    reporters: ['default', './tools/count-reporter.ts'],
    maxWorkers: 3,
    // For `npm run test:coverage`. Code that runs only in child processes is not counted.
    coverage: {
      include: [
        '{src,broker,connect,connectors,mirror,streams,registry,monitor,observer,simulator,fixture,chaos,cli}/**/*.ts',
      ],
      exclude: ['src/wire/{messages,records}/**'],
      reporter: ['text-summary', 'html'],
    },
    projects: mode === 'catalogue' ? [CATALOGUE] : DEFAULT_PROJECTS,
  },
}))
