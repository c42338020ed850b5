import { expect, it } from 'vitest'
import { NetworkLink, UNLIMITED, type LinkFlow } from '../../../../bench/network/link.ts'

/** 1,000 bytes per millisecond, and 10 ms in each direction. */
function slowLink() {
  const link = new NetworkLink()
  link.limits = { rttMs: 20, bitsPerSecond: 8_000_000 }
  let nowMs = 0
  const newFlow = () => {
    const received = { pieces: [] as Buffer[], lastMs: 0 }
    const onArrival = (bytes: Buffer) => {
      received.pieces.push(bytes)
      received.lastMs = nowMs
    }
    const flow: LinkFlow = { queue: [], onSent: () => undefined, onArrival }
    return Object.assign(received, { flow })
  }
  const drain = () => {
    while (link.nextMs < Infinity) link.advance((nowMs = link.nextMs))
  }
  return { link, newFlow, drain }
}

it('delivers after the transmission time and half the RTT, and saves no bandwidth while idle', () => {
  const { link, newFlow, drain } = slowLink()
  const one = newFlow()
  for (const startMs of [0, 1000]) {
    link.send(one.flow, Buffer.alloc(30_000), startMs)
    drain()
    expect(one.lastMs).toBe(startMs + 40)
  }
  expect(link.arrivedBytes).toBe(60_000)
})

it('shares its bandwidth, without holding a small request behind a large one', () => {
  const { link, newFlow, drain } = slowLink()
  const [first, second, small] = [newFlow(), newFlow(), newFlow()]
  link.send(first.flow, Buffer.alloc(300_000), 0)
  link.send(second.flow, Buffer.alloc(300_000), 0)
  link.send(small.flow, Buffer.alloc(1000), 0)
  drain()
  expect([first.lastMs, second.lastMs, small.lastMs]).toEqual([608, 611, 15.5])
})

it('loses no bandwidth if it is advanced late', () => {
  const { link, newFlow } = slowLink()
  link.send(newFlow().flow, Buffer.alloc(90_000), 0)
  link.advance(100)
  expect(link.arrivedBytes).toBe(90_000)
})

it('keeps the order of bytes, and the end of the stream last, when the limits are lifted', () => {
  const { link, newFlow, drain } = slowLink()
  const { flow, pieces } = newFlow()
  link.send(flow, Buffer.alloc(5000, 'a'), 0)
  link.limits = UNLIMITED
  link.send(flow, Buffer.from('b'), 1)
  link.send(flow, Buffer.alloc(0), 1)
  drain()
  expect(Buffer.concat(pieces).toString()).toBe(`${'a'.repeat(5000)}b`)
  expect(pieces.at(-1)).toHaveLength(0)
})
