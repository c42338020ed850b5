import { describe, expect, it } from 'vitest'
import { EMPTY_FRAME } from '../../../../dashboard/model/frame-patch.ts'
import type { Frame } from '../../../../dashboard/model/frame.ts'
import { Recorder } from '../../../../dashboard/frames/recorder.ts'
import { unpack } from '../../../support/replay-file.ts'

const OUTCOME = { verdict: 'pass', summary: '', details: [], violationMs: null, timeline: [] }
const finish = (recorder: Recorder) => unpack(recorder.toRecording(OUTCOME, []))

/** The two topics change at different rates, so a patch depends on the steps before it. */
function frameAt(atMs: number, padding = ''): Frame {
  const names = [`fast-${atMs}${padding}`, `slow-${Math.floor(atMs / 7000)}`]
  return { ...EMPTY_FRAME, atMs, topics: names.map((id) => ({ id, isInternal: false })) }
}

describe('Recorder', () => {
  it('puts each feed item in the first step after it', () => {
    const recorder = new Recorder()
    recorder.add(frameAt(0))
    recorder.feed.noteFault(0.2, 'kill')
    recorder.add(frameAt(200))
    recorder.add(frameAt(400))
    const { steps, frames, notes } = finish(recorder)
    expect(steps.map(({ feed }) => feed.map(({ text }) => text))).toEqual([[], ['kill'], []])
    expect(frames).toEqual([0, 200, 400].map((atMs) => frameAt(atMs)))
    expect(notes).toEqual([])
  })

  it('requests a frame sooner after a notable event, but not after a routine one', () => {
    const recorder = new Recorder()
    expect(recorder.isDue(0)).toBe(true)
    recorder.add(frameAt(0))
    recorder.feed.add(5, 'routine', () => ['info', 'committed'])
    expect([recorder.isDue(50), recorder.isDue(200)]).toEqual([false, true])
    recorder.feed.add(6, 'election', () => ['notice', 'elected'])
    expect([recorder.isDue(10), recorder.isDue(50)]).toEqual([false, true])
    recorder.add(frameAt(50))
    expect(recorder.isDue(100)).toBe(false)
  })

  it('thins a long run evenly, and keeps its ends, its faults and exact frames', () => {
    const recorder = new Recorder()
    const [endMs, faultsMs] = [1_000_000, [1400, 777_600, 999_000]]
    for (let atMs = 0; atMs <= endMs; atMs += 200) {
      if (faultsMs.includes(atMs)) recorder.feed.noteFault(atMs, 'kill')
      recorder.add(frameAt(atMs))
    }
    const { frames, feed, notes } = finish(recorder)
    const times = frames.map(({ atMs }) => atMs)
    expect(frames.length).toBeLessThanOrEqual(1000)
    expect(frames).toEqual(times.map((atMs) => frameAt(atMs)))
    expect(times).toEqual(expect.arrayContaining([0, ...faultsMs, endMs]))
    expect(Math.max(...times.slice(1).map((atMs, i) => atMs - times[i]!))).toBeLessThan(endMs / 100)
    expect(feed.map(({ atMs }) => atMs)).toEqual(faultsMs)
    expect(notes).toEqual([expect.stringContaining(`omits ${5001 - frames.length} steps`)])
  })

  it('moves the feed items of a dropped step to a later step', () => {
    const recorder = new Recorder({ steps: 10 })
    const times = Array.from({ length: 100 }, (_, index) => index * 200)
    for (const atMs of times) {
      recorder.feed.noteAction(atMs, 'action')
      recorder.add(frameAt(atMs))
    }
    const { steps, feed } = finish(recorder)
    expect(steps.length).toBeLessThanOrEqual(10)
    expect(feed.map(({ atMs }) => atMs)).toEqual(times)
    expect(steps.filter((step) => step.feed.some(({ atMs }) => atMs > step.patch.atMs))).toEqual([])
  })

  it('limits the size of the patches', () => {
    const recorder = new Recorder({ patchBytes: 50_000 })
    for (let atMs = 0; atMs <= 100_000; atMs += 200) recorder.add(frameAt(atMs, 'ü'.repeat(500)))
    const patches = finish(recorder).steps.map(({ patch }) => JSON.stringify(patch))
    expect(Buffer.byteLength(patches.join(''))).toBeLessThanOrEqual(50_000)
    expect(patches.length).toBeGreaterThan(5)
  })

  it('keeps three steps if a single frame exceeds the limit', () => {
    const recorder = new Recorder({ patchBytes: 1 })
    for (let atMs = 0; atMs <= 2000; atMs += 200) recorder.add(frameAt(atMs))
    expect(finish(recorder).frames).toEqual([frameAt(0), expect.anything(), frameAt(2000)])
  })

  it('drops routine feed items before faults', () => {
    const recorder = new Recorder({ feedItems: 20 })
    recorder.feed.noteFault(0, 'kill')
    for (let index = 0; index < 100; index += 1) {
      recorder.feed.note(index, 'routine', ['info', `item ${index}`])
      recorder.add(frameAt(index))
    }
    const { feed, notes } = finish(recorder)
    expect(feed.length).toBeLessThanOrEqual(20)
    expect([feed[0]?.text, feed.at(-1)?.text]).toEqual(['kill', 'item 99'])
    expect(notes).toEqual([expect.stringContaining(`${101 - feed.length} events`)])
  })
})

it('keeps the step before a truncation and the details of kept messages when it thins', () => {
  const recorder = new Recorder({ steps: 20 })
  const message = {
    api: 'Produce',
    isResponse: false,
    kind: 'produce',
    from: 'app',
    to: 1,
    status: 'arrived',
    partitions: [],
  } as const
  for (let id = 0; id < 200; id += 1) {
    if (id === 51) recorder.feed.note(id, 'replica.truncated', ['notice', 'truncated'])
    const messages = [{ ...message, id, sentMs: id, arrivalMs: id }]
    recorder.add({ ...frameAt(id), messages }, () => ({
      title: String(id),
      purpose: '',
      decoded: '',
    }))
  }
  const { frames, details } = finish(recorder)
  expect(frames.map(({ atMs }) => atMs)).toContain(50)
  expect(Object.keys(details!).map(Number)).toEqual(frames.map(({ messages }) => messages[0]?.id))
})
