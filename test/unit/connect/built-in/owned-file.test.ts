// A killed in-process worker must not leak files, so they close when their owner is garbage
// collected.
import { fstatSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { openOwned } from '../../../../connect/built-in/owned-file.ts'
import { eventually } from '../../../support/eventually.ts'

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

async function openAndForget(): Promise<number> {
  const { fd } = await openOwned({}, fileURLToPath(import.meta.url), 'r')
  return fd
}

it('a file is closed without a Node warning when its owner is garbage collected', async () => {
  const warnings: Error[] = []
  const note = (warning: Error): void => void warnings.push(warning)
  process.on('warning', note)
  const fd = await openAndForget()
  expect(fstatSync(fd).isFile()).toBe(true)
  await eventually(() => {
    collect()
    expect(() => fstatSync(fd)).toThrow('EBADF')
  })
  process.off('warning', note)
  expect(warnings).toEqual([])
})
