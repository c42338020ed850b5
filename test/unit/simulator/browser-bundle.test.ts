// A browser build needs a replacement for each module that is listed here, and for `Buffer`.
import { globSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { join, relative } from 'node:path'
import { rolldown } from 'rolldown'
import { expect, test } from 'vitest'

const ROOT = join(import.meta.dirname, '../../..')
const NATIVE_ADDON = '@node-rs/crc32'
/** Checksums, hashes, compression and lazily loaded packages. */
const NEEDED = [NATIVE_ADDON, 'node:crypto', 'node:module', 'node:zlib']
/** Connect's entry point imports these for files and threads, which a simulation never uses. */
const ONLY_IMPORTED = [
  'node:fs',
  'node:fs/promises',
  'node:os',
  'node:path',
  'node:perf_hooks',
  'node:timers',
  'node:timers/promises',
  'node:url',
  'node:worker_threads',
]

test('simulator/ and observer/ bundle for a browser, and only their dependencies need Node', async () => {
  const imports: { readonly id: string; readonly file: string }[] = []
  await using bundle = await rolldown({
    cwd: ROOT,
    input: globSync('{simulator,observer}/**/*.ts', { cwd: ROOT }),
    platform: 'browser',
    external: (id, importer = '') => {
      if (!isBuiltin(id) && id !== NATIVE_ADDON) return false
      imports.push({ id, file: relative(ROOT, importer) })
      return true
    },
    onLog: (_level, { message }) => {
      throw new Error(message)
    },
  })
  await bundle.generate()

  expect(imports.filter(({ file }) => /^(simulator|observer)\b/.test(file))).toEqual([])
  const ids = [...new Set(imports.map(({ id }) => id))].sort()
  expect(ids).toEqual([...NEEDED, ...ONLY_IMPORTED].sort())
})
