// These suites run Apache Kafka, which needs Java and Maven, so `npm test` does not include them.
import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    reporters: ['default', './tools/count-reporter.ts'],
    include: ['test/comparison/**/*.test.ts'],
    testTimeout: 120_000,
    hookTimeout: 180_000,
  },
})
