import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { Serdes } from '../../../../../platform/streams/serdes/serdes.ts'
import { RecordCache } from '../../../../../platform/streams/state/record-cache.ts'
import { Stores } from '../../../../../platform/streams/state/stores.ts'
import { StoreHarness } from '../../../../support/streams/store-harness.ts'

/** Room for two small entries. */
const SMALL_BYTES = 250

function openCached(task: StoreHarness, name = 'store') {
  const store = task.open(Stores.keyValue(name, { caching: true }))
  const updates: string[] = []
  store.onCacheFlush(({ key, value }) =>
    updates.push(`${String(key)}:${String(value.oldValue)}>${String(value.newValue)}`),
  )
  return { store, api: store.api, updates }
}

it('forwards one update per key, in the order of the last writes', () => {
  const { store, api, updates } = openCached(new StoreHarness(new RecordCache(10_000)))
  api.put('a', '1')
  api.put('b', '1')
  api.put('gone', '1')
  api.put('a', '2')
  api.delete('gone')
  store.flush()
  api.put('a', '3')
  api.put('a', '4')
  api.delete('b')
  store.flush()
  expect(updates).toEqual(['b:null>1', 'a:null>2', 'a:2>4', 'b:1>null'])
})

it.each([0, SMALL_BYTES, 2000])(
  'keeps apart the keys of stores that share %i bytes',
  async (maxBytes) => {
    const key = fc.string({ unit: fc.constantFrom('a', 'b'), maxLength: 4 })
    const step = fc.tuple(fc.nat(1), key, fc.option(fc.string()), fc.boolean())
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
        const task = new StoreHarness(new RecordCache(maxBytes))
        const stores = ['first', 'second'].map((name) => openCached(task, name))
        const models = stores.map(() => new Map<string, string | null>())
        for (const [index, each, value, flushes] of steps) {
          const { store, api } = stores[index]!
          expect(api.get(each)).toBe(models[index]!.get(each) ?? null)
          api.put(each, value)
          models[index]!.set(each, value)
          if (flushes) store.flush()
        }
      }),
      { numRuns: 30 },
    )
  },
)

it('has no listener unless both the store and the instance enable caching', () => {
  const uncached = new StoreHarness(new RecordCache(1000)).open(Stores.keyValue('store'))
  const disabled = new StoreHarness().open(Stores.keyValue('store', { caching: true }))
  expect([uncached, disabled].map((store) => store.onCacheFlush(() => {}))).toEqual([false, false])
})

it('logs and forwards an entry as the record that wrote it, without keeping its buffers', () => {
  const task = new StoreHarness(new RecordCache(10_000))
  const { store, api } = openCached(task)
  const batch = Buffer.from('trace')
  const origin = { topic: 'in', partition: 1, offset: 5 }
  const headers = [{ key: 'h', value: batch }]
  Object.assign(task.current, { origin: { ...origin, value: batch }, timestampMs: 10, headers })
  api.put('a', '1')
  batch.fill(0)
  const later = { origin: null, timestampMs: 20, headers: [] }
  Object.assign(task.current, later)
  const seen: unknown[] = []
  store.onCacheFlush((record) => seen.push({ ...task.current }, record.headers))
  store.flush()
  const original = [{ key: 'h', value: Buffer.from('trace') }]
  expect(seen).toEqual([{ origin, timestampMs: 10, headers: original }, original])
  expect(task.logged()).toEqual(['61 31 10'])
  expect(task.current).toEqual(later)
})

it('shares its budget between tasks, but never forwards from another task or from a read', () => {
  const cache = new RecordCache(SMALL_BYTES)
  const first = openCached(new StoreHarness(cache))
  const second = openCached(new StoreHarness(cache))
  first.api.put('a', '1')
  first.api.put('b', '1')
  second.api.put('x', '1')
  expect(second.api.get('x')).toBe('1')
  expect([first.updates, second.updates]).toEqual([[], ['x:null>1']])
  first.store.flush()
  second.api.put('y', '1')
  second.api.put('z', '1')
  expect(second.updates).toHaveLength(1)
  expect(cache.sizeBytes).toBeLessThanOrEqual(SMALL_BYTES)
  second.api.put('w', '1')
  expect(second.updates).toHaveLength(4)
  expect(first.api.get('a')).toBe('1')
})

it.each([SMALL_BYTES, 100_000])('flushes what listeners write, with %i bytes', (maxBytes) => {
  const task = new StoreHarness(new RecordCache(maxBytes))
  const earlier = openCached(task, 'earlier')
  const { store, api } = openCached(task)
  store.onCacheFlush(({ key }) => {
    earlier.api.put(key as string, 'copy')
    if ((key as string).length === 1) api.put(`${key as string}'`, 'echo')
  })
  for (const key of 'abcde') api.put(key, '1')
  earlier.store.flush()
  store.flush()
  expect(earlier.updates).toHaveLength(10)
  expect(task.changelog).toHaveLength(20)
})

it('reports a listener that never stops writing to its own store', () => {
  const { store, api } = openCached(new StoreHarness(new RecordCache(10_000)))
  store.onCacheFlush(() => api.put('a', 'again'))
  api.put('a', '1')
  expect(() => store.flush()).toThrow(/every update that it forwards causes another/)
})

it('discards updates on close, and sees restored records', () => {
  const task = new StoreHarness(new RecordCache(10_000))
  const { store, api, updates } = openCached(task)
  for (const value of ['1', '2']) {
    store.restore({ key: Buffer.from('a'), value: Buffer.from(value), timestampMs: 0, headers: [] })
    expect(api.get('a')).toBe(value)
  }
  api.put('a', '3')
  store.close()
  store.flush()
  expect([updates, task.changelog, task.cache?.sizeBytes]).toEqual([[], [], 0])
})

it('does not share objects with the caller', () => {
  const builder = Stores.keyValue('store', { valueSerde: Serdes.json<number[]>(), caching: true })
  const { api } = new StoreHarness(new RecordCache(10_000)).open(builder)
  const list = [1]
  api.put('a', list)
  list.push(2)
  api.get('a')?.push(3)
  expect(api.get('a')).toEqual([1])
})
