import type { Frame } from '../../../dashboard/model/index.ts'
import type { Speed } from '../../../dashboard/app/replay/format-speed.ts'

/** A message of a scenario, whose latency is under 1 ms, is visible at the slowest speeds. */
export const SPEEDS: readonly Speed[] = [
  0.0005,
  0.002,
  0.01,
  0.05,
  0.1,
  0.25,
  0.5,
  'auto',
  1,
  2,
  5,
  20,
]

const AUTO_SLOW = 0.2

export function speedFactor(speed: Speed, { messages }: Frame): number {
  if (speed !== 'auto') return speed
  const isBusy = messages.some(({ kind, status }) => kind !== 'routine' && status === 'in-flight')
  return isBusy ? AUTO_SLOW : 1
}

/** The next slower (-1) or faster (1) speed, if there is one. */
export function nextSpeed(speed: Speed, direction: -1 | 1): Speed {
  return SPEEDS[SPEEDS.indexOf(speed) + direction] ?? speed
}

/** Formats simulated time as `m:ss.mmm`. */
export function formatPlayhead(ms: number): string {
  const whole = Math.floor(ms)
  return `${Math.floor(whole / 60_000)}:${((whole % 60_000) / 1000).toFixed(3).padStart(6, '0')}`
}
