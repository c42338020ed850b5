import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { formatChecksums } from '../../../tools/standalone/archive.ts'

it('formats checksums as sha256sum does', () => {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-checksums-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'a.tgz'), 'abc')
  writeFileSync(join(directory, 'b.jar'), '')

  expect(formatChecksums(directory, ['b.jar', 'a.tgz'])).toBe(
    'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad  a.tgz\n' +
      'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855  b.jar\n',
  )
})
