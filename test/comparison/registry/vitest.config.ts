import { join } from 'node:path'
import { env } from 'node:process'
import { mergeConfig } from 'vitest/config'
import comparison from '../vitest.config.ts'

env['NODE_COMPILE_CACHE'] ??= join(import.meta.dirname, '../../../node_modules/.cache/node-compile')

export default mergeConfig(comparison, {
  test: {
    // Each file spends much of its time waiting for a JVM, npm or a session timeout.
    maxWorkers: 3,
    // The whole fixture loads several times faster without Vite's transforms.
    experimental: { viteModuleRunner: false, nodeLoader: false },
  },
})
