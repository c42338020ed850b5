import { expect, it } from 'vitest'
import { correctedClock } from '../../../../src/real/corrected-clock.ts'

it.each([
  ['both clocks run', 2.25, 2, 2.25],
  ['the precise clock stands still', 0, 1, 1],
  ['the precise clock is advanced', 60_000, 3, 3],
  ['the precise clock is reset', -100, 3, 3],
  ['neither clock has moved', 0, 0, 0],
  ['the wall clock is set back', 0, -500, 0],
])('advances by the real time when %s', (_, preciseStepMs, wallStepMs, expectedMs) => {
  let preciseMs = 100
  let wallMs = 5000
  const readMs = correctedClock(
    () => preciseMs,
    () => wallMs,
  )
  const startMs = readMs()

  preciseMs += preciseStepMs
  wallMs += wallStepMs
  const elapsedMs = readMs() - startMs

  expect(elapsedMs).toBeCloseTo(expectedMs)
  expect(elapsedMs).toBeGreaterThan(0)
})
