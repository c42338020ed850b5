import { defineConfig } from 'vitest/config'

// The clients keep their default backoffs, and one retry can take seconds.
export default defineConfig({ test: { testTimeout: 20_000 } })
