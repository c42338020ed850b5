import { execSync } from 'node:child_process'
import type { TestProject } from 'vitest/node'
import { isBuildCurrent, useBuiltPrograms } from '../../../tools/build/current-main.ts'

/** The global setup of the system tests, whose processes run the build. */
export function setup({ vitest }: TestProject): void {
  if (vitest.config.watch || vitest.getProvidedContext().tiers === undefined) {
    if (vitest.config.watch || !isBuildCurrent()) {
      vitest.logger.warn(
        'While dist is stale, the CLI runs the slower sources, and tests that import "kafkette" run the old build. npm run test:system builds first.',
      )
    }
    return
  }

  if (!isBuildCurrent())
    execSync('npm run --silent build:stale -- --no-declarations', { stdio: 'inherit' })
  useBuiltPrograms()
}
