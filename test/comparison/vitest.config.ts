// These suites run Apache Kafka, which needs Java and Maven, so `npm test` does not include them.
import { join } from 'node:path'
import { env } from 'node:process'
import { defineConfig } from 'vitest/config'

env['NODE_COMPILE_CACHE'] ??= join(import.meta.dirname, '../../node_modules/.cache/node-compile')

export default defineConfig({
  test: {
    reporters: ['default', './tools/count-reporter.ts'],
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
