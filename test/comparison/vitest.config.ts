// These suites run Apache Kafka, which needs Java and Maven, so `npm test` does not include them.
import { defineConfig } from 'vitest/config'
import { speedUpProcesses } from '../../tools/build/current-main.ts'
import { CORE_TAG } from '../../tools/tests/tiers.ts'

speedUpProcesses()

export default defineConfig({
  test: {
    reporters: ['./tools/tests/reporter.ts'],
    setupFiles: ['test/support/tiers/cpu-time.ts'],
    tags: [{ name: CORE_TAG }],
    include: ['test/comparison/**/*.test.ts'],
    testTimeout: 120_000,
    // A hook that records Apache Kafka's responses runs all of its cases.
    hookTimeout: 1_200_000,
    // Each file spends much of its time waiting for a JVM, a rebalance or a session timeout.
    maxWorkers: 3,
    // The whole fixture loads several times faster without Vite's transforms.
    experimental: { viteModuleRunner: false, nodeLoader: false },
  },
})
