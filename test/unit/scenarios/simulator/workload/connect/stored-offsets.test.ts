import { describe, expect, it } from 'vitest'
import type { SourceOffset } from '../../../../../../connect/index.ts'
import { StoredOffsets } from '../../../../../../scenarios/simulator/workload/connect/stored-offsets.ts'
import type { Store } from '../../../../../../src/ports/store.ts'

/** A store whose syncs complete only when the test releases them. */
class HeldStore {
  readonly values = new Map<string, unknown>()
  readonly syncs: ((error: Error | null) => void)[] = []
  readonly store = {
    get: (key: string) => this.values.get(key),
    put: (key: string, value: unknown) => void this.values.set(key, value),
    delete: (key: string) => void this.values.delete(key),
    sync: (done: (error: Error | null) => void) => void this.syncs.push(done),
  } as unknown as Store
}

function offsetOf(task: string, sequence: number): SourceOffset {
  return { connector: 'c', partition: { task }, offset: { sequence } }
}

describe('the source offsets of a simulated worker', () => {
  it('are reported once they are durable, in order', async () => {
    const held = new HeldStore()
    const reported: unknown[] = []
    const offsets = new StoredOffsets(held.store, ({ offset }) => reported.push(offset?.sequence))
    const writes = [
      offsets.write([offsetOf('a', 1)]),
      offsets.write([offsetOf('a', 2)]),
      offsets.write([offsetOf('b', 9)]),
    ]
    expect(reported).toEqual([])
    for (const index of [1, 0, 2]) held.syncs[index]!(null)
    await Promise.all(writes)
    expect(reported).toEqual([2, 9])
    expect(offsets.read('c', { task: 'a' })).toEqual({ sequence: 2 })
  })
})
