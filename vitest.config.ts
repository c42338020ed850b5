import { defineConfig } from 'vitest/config'

const project = (name: string, include: readonly string[], more = {}) => ({
  test: {
    name,
    include: [...include],
    testTimeout: 60_000,
    hookTimeout: 60_000,
    expect: { poll: { timeout: 30_000 } },
    ...more,
  },
})

export default defineConfig({
  test: {
    reporters: ['default', './tools/count-reporter.ts'],
    maxWorkers: 3,
    projects: [
      // No module of ours keeps state, so the files of one worker can share what they import.
      project('unit', ['test/*.test.ts', 'test/unit/**/*.test.ts'], {
        isolate: false,
        setupFiles: ['test/support/property-seed.ts'],
      }),
      // All computing, which is quicker when Node loads the modules itself, and takes as long as the machine is slow.
      project('sim', ['test/sim/**/*.test.ts'], {
        testTimeout: 240_000,
        experimental: { viteModuleRunner: false, nodeLoader: false },
      }),
      project('wire', [
        'test/wire/**/*.test.ts',
        'test/fixture/**/*.test.ts',
        'test/compatibility/**/*.test.ts',
      ]),
      project('cli', [
        'test/cli/**/*.test.ts',
        'test/integration/**/*.test.ts',
        'test/scenarios/**/*.test.ts',
      ]),
    ],
  },
})
