// Tests of the packed tarball. They install packages from the npm registry, and the `languages`
// mode also needs Java, Maven and Python, and the `dashboard` mode Chromium and Prometheus, so they
// are not part of `npm test`.
import { defineConfig } from 'vitest/config'
import { CORE_TAG } from '../../tools/tests/tiers.ts'

const LANGUAGES = [
  'test/package/languages.test.ts',
  'test/package/{bindings,docker-api,exercises,lesson-code}/*.test.ts',
]
const SUITES: Readonly<Record<string, string[]>> = {
  languages: LANGUAGES,
  dashboard: ['test/package/dashboard/*.test.ts'],
}

export default defineConfig(({ mode }) => ({
  test: {
    reporters: ['./tools/tests/reporter.ts'],
    setupFiles: ['test/support/tiers/cpu-time.ts'],
    tags: [{ name: CORE_TAG }],
    include: SUITES[mode] ?? ['test/package/*.test.ts'],
    exclude: mode === 'languages' ? [] : LANGUAGES,
    globalSetup: ['test/package/support/global-setup.ts'],
    maxWorkers: 2,
    // The lessons' programs mostly wait for their consumers.
    ...(mode === 'languages' && { maxConcurrency: 20 }),
    // kafkajs 2.2.4 passes a negative delay to setTimeout.
    execArgv: ['--disable-warning=TimeoutNegativeWarning'],
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 60_000 } },
    // Some tests import the sources, which load much faster without Vite.
    experimental: { viteModuleRunner: false, nodeLoader: false },
  },
}))
