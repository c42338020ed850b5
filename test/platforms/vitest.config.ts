// Tests on other platforms and runtimes. They need Debian 12 on x64 and download what they run, so
// they are not part of `npm test`.
import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    reporters: ['./tools/tests/reporter.ts'],
    include: ['test/platforms/*.test.ts'],
    globalSetup: ['test/platforms/support/global-setup.ts'],
    // Emulated processes are slow, and the first file that needs the tarball packs it for the others.
    maxWorkers: 1,
    testTimeout: 600_000,
    hookTimeout: 900_000,
    experimental: { viteModuleRunner: false, nodeLoader: false },
  },
})
