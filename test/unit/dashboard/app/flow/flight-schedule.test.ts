import { expect, it } from 'vitest'
import {
  FlightSchedule,
  GLIDE_MS,
  MAX_FLIGHTS,
  type Moment,
} from '../../../../../dashboard/app/views/flow/flight-schedule.ts'
import type { MessageState } from '../../../../../failures/history/traffic.ts'
import { message, range } from './frames.ts'

const PLAYING = { speed: 0.1, isPaused: false }
const PAUSED = { speed: 0.1, isPaused: true }

function viewer() {
  const schedule = new FlightSchedule()
  const look = (
    nowMs: number,
    atMs: number,
    messages: MessageState[],
    playhead: Moment['playhead'],
  ) =>
    schedule
      .flightsAt({
        nowMs,
        frame: { atMs, messages },
        playhead,
        isShown: ({ kind }) => kind !== 'routine',
      })
      .map(({ message, progress }) => [message.id, progress] as const)
  return { schedule, look }
}

it('moves a long flight with the playhead, and hides routine messages', () => {
  const { schedule, look } = viewer()
  const times = { sentMs: 100, arrivalMs: 180, status: 'in-flight' } as const
  const messages = [message(1, 'shop', 1, times), message(2, 2, 1, { ...times, kind: 'routine' })]
  expect(look(0, 120, messages, PLAYING)).toEqual([[1, 0.25]])
  expect(look(5000, 140, messages, PAUSED)).toEqual([[1, 0.5]])
  expect(schedule.isMoving).toBe(false)
  expect(look(6000, 400, [{ ...messages[0]!, status: 'arrived' }], PLAYING)).toEqual([])
})

it('glides to the message at which a step stopped, and keeps it in sight', () => {
  const { schedule, look } = viewer()
  const messages = [message(1, 'shop', 1, { sentMs: 1000, arrivalMs: 1000.5 })]
  look(0, 0, [], PAUSED)
  const at = (nowMs: number) => look(nowMs, 1000.5, messages, { ...PAUSED, stoppedAt: 1 })
  expect([at(10), at(10 + GLIDE_MS / 2), at(9000)]).toEqual([[[1, 0]], [[1, 0.75]], [[1, 1]]])
  expect(schedule.isMoving).toBe(false)
})

it('stretches instant flights once, each after its cause', () => {
  const { schedule, look } = viewer()
  const messages = [
    message(1, 'shop', 1),
    message(2, 1, 2),
    message(3, 2, 1),
    message(4, 1, 'shop'),
  ]
  const moving = range(0, 300).map((tick) =>
    look(tick * 16, 250, [...messages], null)
      .filter(([, progress]) => progress < 1)
      .map(([id]) => id)
      .join(),
  )
  expect(moving.filter((ids, index) => ids !== moving[index - 1])).toEqual(['1', '2', '3', '4', ''])
  expect(schedule.isMoving).toBe(false)
})

it('draws every stretched flight, however rarely the page is painted', () => {
  const { schedule, look } = viewer()
  const ids = range(1, 11)
  const messages = ids.map((id) => (id % 2 ? message(id, 1, 2) : message(id, 2, 1)))

  const drawn = range(0, 100).flatMap((tick) => look(tick * 2000, 250, messages, null))

  expect([...new Set(drawn.map(([id]) => id))]).toEqual(ids)
  expect(schedule.isMoving).toBe(false)
})

it('stretches a flight that is blocked only after the network partition has ended', () => {
  const { look } = viewer()
  expect(look(0, 10, [message(1, 'shop', 1, { status: 'blocked' })], null)).toEqual([[1, 1]])
  expect(look(900, 20, [message(1, 'shop', 1)], null)).toEqual([[1, 0]])
})

it('draws no flight that is over when the playground is paused or jumps', () => {
  const { look } = viewer()
  look(0, 0, [], PLAYING)
  expect(look(16, 2, [message(1, 'shop', 1)], PLAYING)).toEqual([[1, 0]])
  expect(look(32, 3, [message(1, 'shop', 1)], PAUSED)).toEqual([])
  expect(look(48, 4, [message(1, 'shop', 1)], PLAYING)).toEqual([])
})

it('bounds the flights and their delay under load, but keeps the errors', () => {
  const { schedule, look } = viewer()
  const burst = (frame: number) =>
    range(frame * 500, frame * 500 + 500).map((id) =>
      id % 2
        ? message(id, 1, `c${id % 50}`, id === 4499 ? { error: 'NOT_ENOUGH_REPLICAS' } : {})
        : message(id, `c${id % 50}`, 1),
    )
  const frames = range(0, 10).map(burst)
  const seen = range(0, 400).map((tick) =>
    look(tick * 25, tick * 25, frames[Math.floor(tick / 10)] ?? [], null),
  )
  expect(Math.max(...seen.map((flights) => flights.length))).toBeLessThanOrEqual(MAX_FLIGHTS)
  expect(seen.flat().some(([id]) => id === 4499)).toBe(true)
  expect(schedule.isMoving).toBe(false)
})
