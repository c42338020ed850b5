import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'

const MODULE = new URL('../../../../src/real/send-file.ts', import.meta.url).href

/** Calls sendfile in a process of its own, because a failure lasts for the whole process. */
function isAvailableAfter(flags: string, position: number): boolean {
  const program = `
    import { openSync } from 'node:fs'
    import { loadSendFile } from '${MODULE}'
    loadSendFile()(openSync('/dev/null', '${flags}'), openSync(process.execPath), ${position}, 9)
    process.stdout.write(String(loadSendFile() !== null))`
  const args = ['--input-type=module', '--eval', program]
  return execFileSync(process.execPath, args, { encoding: 'utf8' }) === 'true'
}

it.runIf(process.platform === 'linux')('gives up sendfile only if it is not supported', () => {
  // A read-only destination gives EBADF, and a negative position gives EINVAL.
  expect(isAvailableAfter('w', 0)).toBe(true)
  expect(isAvailableAfter('r', 0)).toBe(true)
  expect(isAvailableAfter('w', -1)).toBe(false)
})
