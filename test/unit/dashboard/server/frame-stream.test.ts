import { once } from 'node:events'
import { Writable } from 'node:stream'
import { expect, it } from 'vitest'
import { EventFeed } from '../../../../dashboard/frames/event-feed.ts'
import { FrameStream } from '../../../../dashboard/server/frame-stream.ts'
import { applyPatch, EMPTY_FRAME } from '../../../../dashboard/model/frame-patch.ts'
import type { PartitionState } from '../../../../dashboard/model/frame.ts'
import type { StreamMessage } from '../../../../dashboard/model/page-data.ts'

/** Every frame has one more topic and one more feed item. */
function growingSource() {
  const feed = new EventFeed()
  const topics: { id: string; isInternal: boolean }[] = []
  const frame = async () => {
    topics.push({ id: `topic-${topics.length}`, isInternal: false })
    feed.note(0, 'test', ['info', String(topics.length)])
    return { ...EMPTY_FRAME, topics: [...topics] }
  }
  return { feed, frame, topics }
}

function browser(isStalled: boolean) {
  const state = { frame: EMPTY_FRAME, items: 0, messages: 0, resume: () => {} }
  const output = new Writable({
    write(chunk: Buffer, _, done) {
      const { patch, feed } = JSON.parse(chunk.toString().slice('data: '.length)) as StreamMessage
      state.frame = applyPatch(state.frame, patch)
      state.items += feed.length
      state.messages += 1
      if (isStalled && state.messages === 1) state.resume = done
      else done()
    },
  })
  return { state, output }
}

it('queues nothing for a stalled browser, which catches up with one message', async () => {
  const stream = new FrameStream(growingSource())
  const [stalled, healthy] = [browser(true), browser(false)]
  stream.subscribe(stalled.output)
  stream.subscribe(healthy.output)
  await expect.poll(() => stalled.state.messages).toBe(1)
  const queuedBytes = stalled.output.writableLength
  await expect.poll(() => healthy.state.messages).toBeGreaterThan(3)
  expect(stalled.output.writableLength).toBe(queuedBytes)

  stalled.state.resume()
  await expect.poll(() => stalled.state.messages).toBeGreaterThan(1)
  expect(stalled.state.messages).toBeLessThan(healthy.state.messages)
  expect(stalled.state.frame).toEqual(healthy.state.frame)
  expect(stalled.state.items).toBe(healthy.state.items)

  stalled.output.destroy()
  healthy.output.destroy()
  await expect.poll(() => stream.size).toBe(0)
})

it('sends a busy overview the health of a partition, but not its moving offsets', async () => {
  const feed = new EventFeed()
  const states = [{ end: 10_000 }, { end: 20_000 }, { end: 30_000, stall: 'No leader' }]
  const asked: unknown[] = []
  const changed: unknown[] = []
  const frame = async (isOverview?: boolean) => {
    const { end, stall } = states[asked.push(isOverview) - 1]!
    const replicas = [{ broker: 1, log: { start: 0, end } }]
    const partitions = [{ id: 't-0', isr: [1], stall, replicas } as unknown as PartitionState]
    return { ...EMPTY_FRAME, atMs: 1000 * asked.length, partitions }
  }
  const output = new Writable({
    write(chunk: Buffer, _, done) {
      const { patch } = JSON.parse(chunk.toString().slice('data: '.length)) as StreamMessage
      changed.push(patch.lists.partitions?.changed[0])
      feed.note(0, 'test', ['info', 'An event ends the pause of a busy stream'])
      done()
      if (changed.length === states.length) output.destroy()
    },
  })

  new FrameStream({ feed, frame }).subscribe(output, true)
  await once(output, 'close')
  expect(asked).toEqual([true, true, true])
  expect(changed).toMatchObject([{ id: 't-0' }, undefined, { stall: 'No leader' }])
})

it('says that the cluster is busy only while its logs grow fast', async () => {
  const feed = new EventFeed()
  const ends = [100, 10_000, 10_100]
  const flags: unknown[] = []
  const frame = async () => {
    const replicas = [{ broker: 1, log: { end: ends[flags.length] } }]
    const partitions = [{ id: 't-0', replicas } as unknown as PartitionState]
    return { ...EMPTY_FRAME, atMs: 1000 * (flags.length + 1), partitions }
  }
  const output = new Writable({
    write(chunk: Buffer, _, done) {
      flags.push((JSON.parse(chunk.toString().slice('data: '.length)) as StreamMessage).isBusy)
      feed.note(0, 'test', ['info', 'An event ends the pause of a busy stream'])
      done()
      if (flags.length === ends.length) output.destroy()
    },
  })

  new FrameStream({ feed, frame }).subscribe(output)
  await once(output, 'close')
  expect(flags).toEqual([undefined, true, undefined])
})
