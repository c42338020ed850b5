// Users share data directories, so the unused part of a page must not hold the process's memory.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { removeDirectory, temporaryDirectory } from '../../../../src/real/data-directory.ts'
import { ROOT } from '../../../../tools/build/manifest.ts'

const FILL_BYTE = 0x5a
const PROGRAMS = {
  'a broker': `import { LmdbStore } from './src/real/lmdb-store.ts'
    const store = LmdbStore.open(process.argv[1] + '/state.mdb')
    store.put('stored-key', 1)
    await new Promise((resolve) => store.sync(resolve))
    await store.closed()`,
  'a Streams task': `import { openTaskStorage } from './platform/streams/state/lmdb-storage.ts'
    const storage = openTaskStorage(process.argv[1], { discardUncheckpointed: false })
    storage.openStore('store', 'layout')
    storage.checkpoint(new Map([['stored-key', 1]]))
    storage.close()`,
}

it.for(Object.entries(PROGRAMS))('%s writes no uninitialized memory', ([, program], { skip }) => {
  skip(process.platform !== 'linux', 'only glibc can fill new allocations')
  const directory = temporaryDirectory()
  onTestFinished(() => removeDirectory(directory))

  const env = { ...process.env, MALLOC_PERTURB_: String(0xff - FILL_BYTE) }
  const args = ['--input-type=module', '--eval', program, directory]
  execFileSync(process.execPath, args, { cwd: ROOT, env })

  const file = readFileSync(join(directory, 'state.mdb'))
  expect(file.includes('stored-key')).toBe(true)
  expect(file.indexOf(Buffer.alloc(64, FILL_BYTE))).toBe(-1)
})
