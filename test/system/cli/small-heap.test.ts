import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'

const MODULE = new URL('../../../cli/small-heap.ts', import.meta.url)
/** Keeps recent objects alive, as a task does, and prints the largest semi-space in MiB. */
const PROGRAM = `
  import { getHeapSpaceStatistics } from 'node:v8'
  import { keepHeapSmall } from '${MODULE.href}'

  keepHeapSmall('worker')
  const recent = []
  let largest = 0
  for (let turn = 0; turn < 5000; turn += 1) {
    for (let at = 0; at < 1000; at += 1) recent[(turn * 1000 + at) % 100_000] = { at: [at] }
    await new Promise(setImmediate)
    const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space')
    largest = Math.max(largest, young.space_used_size + young.space_available_size)
  }
  process.stdout.write(String(Math.round(largest / 2 ** 20)))
`

it("lets a worker's young generation grow, but not beyond its limit", () => {
  const args = ['--input-type=module', '--eval', PROGRAM]
  const mib = Number(execFileSync(process.execPath, args, { encoding: 'utf8' }))
  expect(mib).toBeGreaterThan(8)
  expect(mib).toBeLessThanOrEqual(16)
})
