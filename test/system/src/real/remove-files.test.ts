import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { removeFile, removeTree } from '../../../../src/real/remove-files.ts'
import { ServerFolder } from '../../../support/process/server-files.ts'

it('removes a tree, but not the target of a link in it', () => {
  using folder = new ServerFolder()
  const tree = join(folder.path, 'José')
  const kept = join(folder.path, 'kept')
  for (const directory of [join(tree, 'a/b'), kept]) {
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, 'file'), '', { mode: 0o400 })
  }
  symlinkSync(kept, join(tree, 'link'), 'junction')

  removeTree(tree)

  expect(readdirSync(folder.path, { recursive: true })).toEqual(['kept', join('kept', 'file')])
})

it('accepts a missing path, and never takes a directory for a file', () => {
  using folder = new ServerFolder()
  removeTree(join(folder.path, 'absent'))
  removeFile(join(folder.path, 'absent'))

  expect(() => removeFile(folder.path)).toThrow(/EISDIR|EPERM/)
})
