import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const parent = fileURLToPath(new URL('..', import.meta.url))

/** In dist/, this file is one directory deeper than in the source tree. */
export const PACKAGE_ROOT: string = existsSync(join(parent, 'package.json'))
  ? parent
  : join(parent, '..')

export const VERSION: string = (
  JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8')) as { version: string }
).version
