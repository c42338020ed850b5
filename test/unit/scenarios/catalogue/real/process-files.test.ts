import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  flipBit,
  loseTails,
  makeUnavailable,
} from '../../../../../scenarios/catalogue/real/process-files.ts'
import { removeDirectory, temporaryDirectory } from '../../../../../src/real/data-directory.ts'
import { SimRandom } from '../../../../../src/sim/sim-random.ts'

const BATCH_BYTES = 100
const SEGMENT = Buffer.alloc(4 * BATCH_BYTES)
for (const index of [0, 1, 2, 3]) SEGMENT.writeInt32BE(BATCH_BYTES - 12, index * BATCH_BYTES + 8)
const FILES = ['__cluster_metadata-0/0.log', 't-1/0.log', 't-1/4.log', 't-10/0.log', 'u-0/0.log']

function logDirectory(): string {
  const root = temporaryDirectory()
  onTestFinished(() => removeDirectory(root))
  for (const file of FILES) {
    mkdirSync(join(root, 'logs', file, '..'), { recursive: true })
    writeFileSync(join(root, 'logs', file), SEGMENT)
  }
  return join(root, 'logs')
}

function changedIn(directory: string): readonly string[] {
  return FILES.filter((file) => !readFileSync(join(directory, file)).equals(SEGMENT))
}

describe('file faults', () => {
  it('flips one bit in the selected segment and restores it on undo', () => {
    const directory = logDirectory()
    const random = SimRandom.ofSeed(1)
    expect(flipBit([directory], { where: 'closed', topic: 'u' }, random)).toBeNull()
    const undo = flipBit([directory], { where: 'tail', topic: 't', partition: 1 }, random)!
    expect(changedIn(directory)).toEqual(['t-1/4.log'])
    undo()
    expect(changedIn(directory)).toEqual([])
  })

  it('truncates the active segment of each user topic inside a batch', () => {
    const directory = logDirectory()
    const lost = loseTails([directory], SimRandom.ofSeed(1))
    expect(changedIn(directory)).toEqual(['t-1/4.log', 't-10/0.log', 'u-0/0.log'])
    expect(lost.map(({ lostBytes }) => lostBytes % BATCH_BYTES > 0)).toEqual([true, true, true])
  })

  it('makes a directory unavailable until the undo', () => {
    const directory = logDirectory()
    const undo = makeUnavailable(directory)
    expect(() => changedIn(directory)).toThrow(process.platform === 'win32' ? 'ENOENT' : 'ENOTDIR')
    undo()
    expect(changedIn(directory)).toEqual([])
  })
})
