import { expect, it } from 'vitest'
import {
  cellText,
  differByValue,
  valueText,
  describeCell,
  shorten,
} from '../../../../../dashboard/app/views/flow/cell-text.ts'
import { keyColour } from '../../../../../dashboard/app/views/flow/key-colour.ts'
import {
  columnsOf,
  positionOf,
  slotOf,
} from '../../../../../dashboard/app/views/flow/log-columns.ts'
import type { FramePartition } from '../../../../../dashboard/model/frame.ts'
import { cell, log, partition, range } from './frames.ts'

const axis = (state: FramePartition, count = 8) =>
  columnsOf(state, count)
    .map(({ from, to }) => (to - from === 1 ? from : `${from}-${to - 1}`))
    .join(' ')
const slots = (state: FramePartition, replica: number) =>
  columnsOf(state, 8)
    .map((column) => slotOf(state.replicas[replica]!.log!, column).kind)
    .join(' ')

it('shows a short log from offset 0, and the end of a long one', () => {
  expect(axis(partition('t-0', [log(0)]))).toBe('0 1 2 3 4 5 6 7')
  expect(axis(partition('t-0', [log(8)]))).toBe('0 1 2 3 4 5 6 7')
  expect(axis(partition('t-0', [log(99)]))).toBe('92 93 94 95 96 97 98 99')
  expect(axis(partition('t-0', [log(100)]))).toBe('92 93 94 95 96 97 98 99')
})

it('lines up a follower that lags with its leader', () => {
  const state = partition('t-0', [log(100), log(95)])
  expect(slots(state, 1)).toBe('record record record free free free free free')
})

it('shows where a deposed leader diverged, and where both logs end', () => {
  const logs = [log(318, { isLeader: true, highWatermark: 258 }), log(290)]
  const state = partition('t-0', logs, { leader: 2, isr: [2] })
  expect(axis(state)).toBe('257 258 259-287 288 289 290-315 316 317')
  expect(slots(state, 0)).toBe('unknown unknown elided unknown unknown elided record record')
})

it('keeps truncated offsets in sight', () => {
  const truncation = { from: 90, to: 50 }
  const state = partition('t-0', [], { replicas: [{ broker: 1, log: log(50), truncation }] })
  expect(axis(state)).toBe('47 48 49 50 51-86 87 88 89')
})

it('gives a run of compacted or deleted offsets one column', () => {
  const tail = { from: 10, cells: [10, 30, 32, 39].map((offset) => cell(offset)) }
  const state = partition('t-0', [log(40, { start: 10, tail })])
  expect(axis(state)).toBe('0-9 10 11-29 30 31 32 33-38 39')
  expect(slots(state, 0)).toBe('deleted record gap record gap record gap record')
  expect(axis(partition('t-0', [log(500, { start: 500 })]), 3)).toBe('0-499 500 501')
})

it('does not merge offsets that another replica still has', () => {
  const compacted = log(12, { tail: { from: 0, cells: [cell(11)] } })
  const state = partition('t-0', [compacted, log(12)])
  expect(slots(state, 0)).toBe('gap gap gap gap gap gap gap record')
  expect(slots(state, 1)).toBe('record record record record record record record record')
})

it('never exceeds the column count, skips an offset or omits the newest record', () => {
  const ends = [0, 1, 7, 8, 9, 20, 21, 500]
  for (const [a, b, count] of ends.flatMap((a) =>
    ends.flatMap((b) => [2, 5, 8].map((n) => [a, b, n] as const)),
  )) {
    const logs = [log(a, { start: a >> 1 }), log(b)]
    const columns = columnsOf(partition('t-0', logs, { isr: [1] }), count)
    expect(columns.length).toBeLessThanOrEqual(count)
    expect(columns.slice(1).map(({ from }) => from)).toEqual(
      columns.slice(0, -1).map(({ to }) => to),
    )
    expect(columns.at(-1)!.to).toBeGreaterThanOrEqual(Math.max(a, b))
  }
})

it('places an offset at the boundary before its record', () => {
  const columns = [
    { from: 4, to: 5 },
    { from: 5, to: 9 },
    { from: 9, to: 10 },
  ]
  expect([3, 4, 5, 7, 9, 10].map((offset) => positionOf(columns, offset))).toEqual([
    -1, 0, 1, 1.5, 2, 3,
  ])
})

it('labels records that have the same key by their values', () => {
  expect(differByValue([cell(0), cell(1), cell(2, { key: 'bob' })])).toBe(true)
  expect(differByValue([cell(0), cell(1, { key: 'bob' })])).toBe(false)
  expect(differByValue([cell(0), cell(1, { value: 'x'.repeat(40) })])).toBe(false)
  expect(valueText(cell(0), 8)).toEqual(['v-0'])
  expect(valueText(cell(0, { value: null }), 8)).toEqual(['alice∅'])
})

it('labels records, tombstones and markers', () => {
  expect(
    cellText(cell(0, { key: 'customer-1', value: '{"schema":{"type":"a",' }), true, 9),
  ).toEqual(['cu…mer-1', '{…}'])
  expect(cellText(cell(0), true)).toEqual(['alice', 'v-0'])
  expect(cellText(cell(0, { key: null }), true)).toEqual(['v-0'])
  expect(cellText(cell(0, { value: null }), false)).toEqual(['alice∅'])
  expect(cellText(cell(0, { key: null, value: null, marker: 'abort' }), false)).toEqual(['abort'])
  expect(describeCell(cell(3, { transaction: 'aborted' }), 3)).toBe(
    'offset 3, key alice, value v-3, aborted transaction, above the high watermark',
  )
  expect(shorten('payment-13', 6)).toBe('pa…-13')
  expect(shorten('😀😀😀😀', 6)).toBe('😀😀😀😀')
})

it.each([
  ['f95a1c2e-7b1d-4c3a-9e55-0a1b2c3938d8', 12, 'f95a1c2e…'],
  ['f95a1c2e-7b1d-4c3a-9e55-0a1b2c3938d8', 6, 'f95a…'],
  ['000000000000000000000000042', 6, '00…042'],
  ['{"id":"f95a1c2e-7b1d-4c3a","total":39}', 12, 'total: 39'],
  ['{"id":"f95a1c2e-7b1d-4c3a","total":39…', 12, '{…}'],
  ['[{"total":39},{"total":40}]', 12, '[…]'],
  ['The parcel has left the depot', 11, 'The parcel…'],
])('abbreviates %s to %i characters', (value, length, expected) => {
  expect(cellText(cell(0, { key: null, value }), true, length)).toEqual([expected])
})

it.each([
  [['alice', 'bob', 'carol', 'dave', 'erin', 'frank', null]],
  [range(0, 12).map((index) => `k${index}`)],
  [range(95, 105).map((index) => `customer-${index}`)],
  [['ann', 'bob', 'cho', 'dev', 'eli']],
  [['user-a', 'user-b', 'user-c']],
])('gives %j different colours', (keys) => {
  expect(new Set(keys.map(keyColour)).size).toBe(keys.length)
})
