import { describe, expect, it } from 'vitest'
import { MemoryDisk } from '../../../../src/real/memory-disk.ts'
import { MemoryStore } from '../../../../src/real/memory-store.ts'
import { codeOf } from '../../../support/ports/port-contracts.ts'

describe('a disk in memory', () => {
  it('fails with ENOSPC when full, keeps its data and recovers when space is freed', () => {
    const disk = new MemoryDisk({ capacityBytes: 10 })
    const file = disk.open('f')
    file.append([Buffer.alloc(8, 1)])
    expect(codeOf(() => file.append([Buffer.alloc(2), Buffer.alloc(1)]))).toBe('ENOSPC')
    expect(file.size()).toBe(8)
    file.append([Buffer.alloc(2)])
    disk.open('g').append([])
    expect(codeOf(() => disk.open('g').append([Buffer.alloc(1)]))).toBe('ENOSPC')
    disk.remove('f')
    expect(disk.open('g').append([Buffer.alloc(10)])).toBe(0)
    expect(disk.usedBytes()).toBe(10)
    disk.capacityBytes = 11
    expect(disk.open('g').append([Buffer.alloc(1)])).toBe(10)
  })

  it('calls back through the defer option', () => {
    const queue: (() => void)[] = []
    const defer = (fn: () => void): void => {
      queue.push(fn)
    }
    const responses: string[] = []
    const file = new MemoryDisk({ defer }).open('f')
    file.fsync(() => responses.push('disk'))
    new MemoryStore({ defer }).sync(() => responses.push('store'))
    expect(responses).toEqual([])
    for (const fn of queue) fn()
    expect(responses).toEqual(['disk', 'store'])
  })

  it('has a clone that shares no later change', () => {
    const disk = new MemoryDisk()
    const file = disk.open('t-0/log')
    file.append([Buffer.from('first ')])
    const clone = disk.clone()
    file.append([Buffer.from('second')])
    disk.open('t-1/log')
    const copy = clone.open('t-0/log')
    expect(copy.read(0, 100).toString()).toBe('first ')
    copy.append([Buffer.from('other')])
    clone.remove('t-0')
    expect(file.read(0, 100).toString()).toBe('first second')
    expect([disk.list(''), clone.list('')]).toEqual([['t-0', 't-1'], []])
  })
})
