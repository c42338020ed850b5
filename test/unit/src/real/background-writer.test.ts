import { randomBytes } from 'node:crypto'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { requestPool } from '../../../../src/base/buffer-pool.ts'
import type { DiskError } from '../../../../src/base/errors.ts'
import { diskPressure } from '../../../../src/real/disk-pressure.ts'
import { NodeDisk } from '../../../../src/real/node-disk.ts'
import { eventually } from '../../../support/eventually.ts'

const MIB = 1024 * 1024
const root = mkdtempSync(join(tmpdir(), 'kafkette-'))
const disk = new NodeDisk(root)

function open(name: string) {
  const file = disk.open(name)
  const results: (DiskError | null)[] = []
  const queue = (bytes: Buffer) => file.appendInBackground!([bytes], (error) => results.push(error))
  return { file, results, queue, stored: () => readFileSync(join(root, name)) }
}

/** The real estimate depends on what else the machine is writing. */
function setDiskBusy(isBusy: boolean) {
  const spy = vi.spyOn(diskPressure, 'isBusy', 'get').mockReturnValue(isBusy)
  onTestFinished(() => spy.mockRestore())
}

afterAll(() => rmSync(root, { recursive: true, force: true }))

// With one core, there is no background thread.
describe.skipIf(availableParallelism() < 2)('background appends', () => {
  beforeAll(async () => {
    const { file, queue } = open('first')
    await eventually(() => expect(queue(Buffer.alloc(MIB))).toBe(true))
    file.close()
  })

  it('keep their order among ordinary appends, also when the queue is full', async () => {
    const { file, results, queue, stored } = open('order')
    const chunks = Array.from({ length: 40 }, (_, index) =>
      randomBytes(index % 20 === 19 ? 9 : 600_000 + index * 20_011),
    )
    let queued = 0
    for (const chunk of chunks) {
      const copy = Buffer.from(chunk)
      if (queue(copy)) queued += 1
      else file.append([copy])
      copy.fill(0)
    }
    expect(queued).toBeGreaterThan(20)
    expect(results).toEqual([])
    await eventually(() => expect(results).toEqual(Array.from({ length: queued }, () => null)))
    expect(stored().equals(Buffer.concat(chunks))).toBe(true)
    file.close()
  })

  it("hold a request's buffer until it is written, instead of copying it", async () => {
    const { file, results, queue, stored } = open('shared')
    const bytes = randomBytes(MIB)
    const block = requestPool.copy(bytes)
    expect(queue(block)).toBe(true)
    requestPool.release(block)
    expect(requestPool.isLeased(block)).toBe(true)
    await eventually(() => expect(results).toEqual([null]))
    expect(requestPool.isLeased(block)).toBe(false)
    expect(stored().equals(bytes)).toBe(true)
    file.close()
  })

  it('take a small write to an idle disk only if it would wait for a large one', async () => {
    setDiskBusy(false)
    const { file, results, queue, stored } = open('small')
    const [small, large] = [randomBytes(9), randomBytes(MIB)]
    expect([queue(small), queue(large), queue(small)]).toEqual([false, true, true])
    await eventually(() => expect(results).toEqual([null, null]))
    expect(stored().equals(Buffer.concat([large, small]))).toBe(true)
    file.close()
  })

  it('take a small write to a busy disk', async () => {
    setDiskBusy(true)
    const { file, results, queue, stored } = open('busy')
    const small = randomBytes(9)
    expect(queue(small)).toBe(true)
    await eventually(() => expect(results).toEqual([null]))
    expect(stored()).toEqual(small)
    file.close()
  })

  it('finish before a read, a truncation or a close', () => {
    const { file, queue, stored } = open('waits')
    const bytes = randomBytes(4 * MIB)
    expect(queue(bytes)).toBe(true)
    expect(file.read(4 * MIB - 8, 8)).toEqual(bytes.subarray(-8))
    expect(queue(bytes)).toBe(true)
    file.truncate(10)
    expect(queue(bytes)).toBe(true)
    file.close()
    expect(stored().equals(Buffer.concat([bytes.subarray(0, 10), bytes]))).toBe(true)
  })

  it('report a failure to every later write, append and fsync', async () => {
    const { file, results, queue } = open('fails')
    // The lowest free descriptor is reused, so the file's descriptor becomes read-only.
    const descriptor = file.descriptor!(0)
    closeSync(descriptor)
    expect(openSync(join(root, 'fails'), 'r')).toBe(descriptor)
    expect([queue(Buffer.alloc(MIB)), queue(Buffer.alloc(MIB))]).toEqual([true, true])
    expect(() => file.append([])).toThrow('cannot append')
    expect(await new Promise((resolve) => file.fsync(resolve))).toBe('EBADF')
    expect(results.map((error) => error?.code)).toEqual(['EBADF', 'EBADF'])
    file.close()
  })
})
