import { expect, it } from 'vitest'
import { countOffsets, Generations, logOffsetOf } from '../../../../failures/history/generations.ts'

const at = (offset: number, partition = 0) => ({ topic: 'in', partition, offset })

function truncate(generations: Generations, from: number, to: number): void {
  const truncations = new Map([[0, { from, to }]])
  generations.add({ kind: 'destruction', atMs: 0, topic: 'in', truncations })
}

it('puts a record with a reused offset after the destroyed ones', () => {
  const generations = new Generations()
  truncate(generations, 10, 4)
  const reused = generations.qualify(at(4))

  expect(reused).toBeGreaterThan(9)
  expect(logOffsetOf(reused)).toBe(4)
  expect([reused + 5, reused + 6].map((it) => generations.isReused(at(it)))).toEqual([true, false])
  expect([3, 4, reused].map((it) => generations.isDestroyed(at(it)))).toEqual([false, true, false])
})

it('keeps the positions of surviving records, other partitions and other topics', () => {
  const generations = new Generations()
  truncate(generations, 10, 4)

  expect(generations.qualify(at(3))).toBe(3)
  expect(generations.qualify(at(7, 1))).toBe(7)
  expect(generations.qualify({ ...at(7), topic: 'out' })).toBe(7)
})

it('destroys the records of every earlier generation with the topic', () => {
  const generations = new Generations()
  truncate(generations, 10, 4)
  const second = generations.qualify(at(6))
  truncate(generations, 7, 0)

  expect([3, second].map((it) => generations.isDestroyed(at(it)))).toEqual([true, true])
  expect(generations.qualify(at(0))).toBeGreaterThan(second)
})

it('does not count the gap between two generations', () => {
  const generations = new Generations()
  truncate(generations, 10, 0)

  expect(countOffsets(10, generations.qualify(at(3)))).toBe(3)
  expect(countOffsets(2, 5)).toBe(3)
  expect(countOffsets(5, 2)).toBe(0)
})
