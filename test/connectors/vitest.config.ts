// These suites run the connectors against real servers, so `npm test` does not include them.
import { defineConfig } from 'vitest/config'
import { speedUpProcesses } from '../../tools/build/current-main.ts'
import { CORE_TAG } from '../../tools/tests/tiers.ts'

speedUpProcesses()

export default defineConfig({
  test: {
    reporters: ['./tools/tests/reporter.ts'],
    tags: [{ name: CORE_TAG }],
    include: ['test/connectors/**/*.test.ts'],
    globalSetup: ['test/connectors/support/global-setup.ts'],
    setupFiles: ['test/support/connect/no-cloud.ts', 'test/support/tiers/cpu-time.ts'],
    // Each file spends much of its time waiting for a server or a session timeout.
    maxWorkers: 3,
    testTimeout: 120_000,
    hookTimeout: 240_000,
    expect: { poll: { timeout: 60_000 } },
    experimental: { viteModuleRunner: false, nodeLoader: false },
  },
})
