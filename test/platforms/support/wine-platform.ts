import { join } from 'node:path'
import { beforeAll } from 'vitest'
import type { UserProject } from '../../package/support/user-project.ts'
import type { Platform } from './platform.ts'
import { Wine } from './wine.ts'

/** Starts Wine for the tests of a suite. The brokers get a stand-in for LMDB. */
export function useWine(project: UserProject, user: string): Platform {
  let wine: Wine
  beforeAll(async () => {
    wine = await Wine.start(user)
    return () => wine[Symbol.asyncDispose]()
  })

  const standIn = { NODE_OPTIONS: `--require "Z:${join(project.path, 'lmdb-stand-in.cjs')}"` }
  return {
    project,
    runtime: ['node'],
    run(args, cwd) {
      // A simulation needs no LMDB, and would preload the stand-in into the service.
      const env = args.includes('--simulate') ? {} : standIn
      return wine.run(['node', ...args], { cwd, env })
    },
  }
}
