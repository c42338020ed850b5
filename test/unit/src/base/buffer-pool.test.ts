import { describe, expect, it } from 'vitest'
import { BufferPool } from '../../../../src/base/buffer-pool.ts'

const MIB = 1024 * 1024

describe('a buffer pool', () => {
  it.each([0, 1, 4095, 4096, 20_480, 20_481, MIB + 4096, MIB + 4097, 17 * MIB])(
    'returns at least %d bytes, also from a reused buffer',
    (bytes) => {
      const pool = new BufferPool()
      pool.release(pool.take(Math.max(0, bytes - 1)))
      expect(pool.take(bytes).length).toBeGreaterThanOrEqual(bytes)
    },
  )

  it('reuses a buffer only after its release, and only once after two releases', () => {
    const pool = new BufferPool()
    const first = pool.take(50_000)
    expect(pool.take(50_000)).not.toBe(first)
    pool.release(first.subarray(10, 20))
    pool.release(first)
    expect(pool.take(50_000)).toBe(first)
    expect(pool.take(50_000)).not.toBe(first)
  })

  it('reuses a retained buffer only after every holder has released it', () => {
    const pool = new BufferPool()
    const first = pool.take(50_000)
    expect([pool.retain(first.subarray(5)), pool.retain(Buffer.alloc(5))]).toEqual([true, false])
    pool.release(first)
    expect(pool.take(50_000)).not.toBe(first)
    pool.release(first)
    expect(pool.take(50_000)).toBe(first)
  })

  it('drops idle buffers of another size to keep the one that was released last', () => {
    const pool = new BufferPool()
    for (const buffer of Array.from({ length: 40 }, () => pool.take(MIB))) pool.release(buffer)
    const larger = pool.take(2 * MIB)
    pool.release(larger)
    expect(pool.take(2 * MIB)).toBe(larger)
  })

  it('does not adopt memory that it did not allocate', () => {
    const pool = new BufferPool()
    const foreign = Buffer.alloc(pool.take(50_000).length)
    pool.release(foreign)
    expect(pool.take(50_000).buffer).not.toBe(foreign.buffer)
  })

  it('keeps at most 32 MiB of idle buffers', () => {
    const pool = new BufferPool()
    const take = () => Array.from({ length: 40 }, () => pool.take(MIB))
    const first = take()
    for (const buffer of first) pool.release(buffer)
    expect(take().filter((buffer) => first.includes(buffer))).toHaveLength(31)
  })
})
