import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { tryLockFile } from '../../src/real/file-lock.ts'
import { ROOT } from './manifest.ts'

/** Takes the right to write `dist` until this process ends. Returns false if another has it. */
export function tryLockDist(): boolean {
  const cache = join(ROOT, 'node_modules/.cache')
  mkdirSync(cache, { recursive: true })

  return tryLockFile(join(cache, 'dist.lock')) !== 'held'
}
