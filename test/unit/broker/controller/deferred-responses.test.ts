import { describe, expect, it } from 'vitest'
import { DeferredResponses } from '../../../../broker/controller/deferred-responses.ts'
import { AssertionError } from '../../../../src/base/assert.ts'

class Fixture {
  readonly pending = new DeferredResponses(3, 10)
  readonly reported: string[] = []

  add(name: string, offset: number, onCommit: () => void = () => {}): void {
    this.pending.add(
      offset,
      () => {
        this.reported.push(name)
        onCommit()
      },
      () => this.reported.push(`${name} failed`),
    )
  }
}

describe('DeferredResponses', () => {
  it('responds immediately if the offset is already committed', () => {
    const fixture = new Fixture()
    fixture.add('a', 10)
    expect(fixture.reported).toEqual(['a'])
  })

  it('responds in order, up to the committed offset', () => {
    const fixture = new Fixture()
    fixture.add('a', 11)
    fixture.add('b', 12)
    fixture.add('c', 13)
    expect([fixture.reported, fixture.pending.isFull]).toEqual([[], true])
    fixture.pending.onCommitted(12)
    expect([fixture.reported, fixture.pending.isFull]).toEqual([['a', 'b'], false])
    fixture.pending.onCommitted(11)
    fixture.pending.onCommitted(99)
    expect(fixture.reported).toEqual(['a', 'b', 'c'])
  })

  it('fails all pending responses', () => {
    const fixture = new Fixture()
    fixture.add('a', 11)
    fixture.add('b', 12)
    fixture.pending.onCommitted(11)
    fixture.pending.failAll()
    fixture.pending.onCommitted(99)
    expect(fixture.reported).toEqual(['a', 'b failed'])
  })

  it('queues a request that a response triggers behind the waiting ones', () => {
    const fixture = new Fixture()
    fixture.add('a', 11, () => {
      fixture.add('c', 12)
    })
    fixture.add('b', 12)
    fixture.pending.onCommitted(12)
    expect(fixture.reported).toEqual(['a', 'b', 'c'])
  })

  it('rejects a response with a lower offset than the previous one', () => {
    const fixture = new Fixture()
    fixture.add('a', 12)
    expect(() => {
      fixture.add('b', 11)
    }).toThrow(AssertionError)
  })
})
