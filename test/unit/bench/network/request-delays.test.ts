import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { RequestDelays, type Delay } from '../../../../bench/network/request-delays.ts'

const PRODUCE = 0
const OFFSET_COMMIT = 8
const COMMITS: Delay = { requests: ['OffsetCommit'], addedMs: 10 }

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

function request(apiKey: number) {
  const bytes = Buffer.alloc(20, OFFSET_COMMIT)
  bytes.writeInt32BE(bytes.length - 4)
  bytes.writeInt16BE(apiKey, 4)
  return bytes
}

/** Pushes the chunks at once, and returns when each was forwarded. */
function timesOf(chunks: readonly Buffer[], delay: Delay | undefined) {
  const startMs = performance.now()
  const forwarded: Buffer[] = []
  const times: number[] = []
  const delays = new RequestDelays((bytes) => {
    forwarded.push(bytes)
    times.push(performance.now() - startMs)
  })

  for (const chunk of chunks) delays.push(chunk, delay)
  vi.runAllTimers()

  expect(forwarded).toEqual(chunks)
  return times
}

it('delays the chosen requests together, and keeps later ones behind them', () => {
  const chunks = [PRODUCE, OFFSET_COMMIT, OFFSET_COMMIT, PRODUCE].map(request)

  expect(timesOf(chunks, COMMITS)).toEqual([0, 10, 10, 10])
  expect(timesOf(chunks, undefined)).toEqual([0, 0, 0, 0])
})

it('finds a request wherever the chunks are cut', () => {
  const bytes = Buffer.concat([request(PRODUCE), request(OFFSET_COMMIT)])

  for (let at = 1; at < bytes.length; at++) {
    const chunks = [bytes.subarray(0, at), bytes.subarray(at)]
    expect(timesOf(chunks, COMMITS)).toEqual([at < 26 ? 0 : 10, 10])
  }
})

it('delays only the first request of a connection', () => {
  const forward = vi.fn<(bytes: Buffer) => void>()
  const delays = new RequestDelays(forward)
  const delay = { requests: 'first', addedMs: 10 } as const

  delays.push(request(PRODUCE), delay)
  expect(forward).not.toHaveBeenCalled()

  vi.advanceTimersByTime(10)
  delays.push(request(PRODUCE), delay)
  expect(forward).toHaveBeenCalledTimes(2)
})
