import { globSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { MemoryReserve } from '../../../../bench/cluster/memory-reserve.ts'

it('keeps 64 KiB of each 2 MiB until it is disposed, and stops when aborted', async ({
  onTestFinished,
}) => {
  const directory = mkdtempSync(join(tmpdir(), 'reserve-test-'))
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(directory, { recursive: true })
  })
  vi.stubEnv('TMPDIR', directory)
  const sizes = () => globSync(join(directory, '*/*')).map((file) => statSync(file).size)
  {
    using reserve = new MemoryReserve()
    await reserve.fill(2 ** 22, new AbortController().signal)
    expect(sizes()).toEqual([2 ** 17])
    await expect(reserve.fill(2 ** 40, AbortSignal.abort())).rejects.toThrow('aborted')
    expect(sizes()).toHaveLength(1)
  }
  expect(globSync(join(directory, '*'))).toEqual([])
})
