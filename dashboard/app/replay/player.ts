import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import type { Replay } from './replay.ts'

/** Playback follows the run's time, within these limits for one step at normal speed. */
const MIN_STEP_MS = 100
const MAX_STEP_MS = 1000

export const REPLAY_SPEEDS: readonly number[] = [0.05, 0.1, 0.25, 0.5, 1, 2, 5]

export interface ReplayPlayer {
  readonly speed: number
  readonly setSpeed: (speed: number) => void
  readonly step: number
  readonly isPlaying: boolean
  /** Moves to a step, and pauses. */
  readonly seek: (step: number) => void
  /** Moves to the previous (-1) or next (1) notable step, or else to the first or last step. */
  readonly skip: (direction: -1 | 1) => void
  readonly toggle: () => void
}

/** The position in a replay, which the keyboard also controls. */
export function usePlayer(replay: Replay, openingStep: number): ReplayPlayer {
  const { frames, lastStep, notableSteps } = replay
  const [{ step, isPlaying }, setState] = useState({ step: openingStep, isPlaying: false })
  const [speed, setSpeed] = useState(1)
  const seek = (to: number): void =>
    setState({ step: Math.max(0, Math.min(lastStep, to)), isPlaying: false })
  const player: ReplayPlayer = {
    step,
    isPlaying,
    speed,
    setSpeed,
    seek,
    skip: (direction) =>
      seek(
        direction === 1
          ? (notableSteps.find((each) => each > step) ?? lastStep)
          : (notableSteps.findLast((each) => each < step) ?? 0),
      ),
    toggle: () =>
      setState({ step: step === lastStep ? 0 : step, isPlaying: !isPlaying && lastStep > 0 }),
  }
  useEffect(() => {
    if (!isPlaying) return undefined
    const gapMs = (frames[step + 1]?.atMs ?? 0) - (frames[step]?.atMs ?? 0)
    const advance = (): void =>
      setState((now) =>
        now.isPlaying ? { step: now.step + 1, isPlaying: now.step + 1 < lastStep } : now,
      )
    const timer = setTimeout(advance, Math.max(MIN_STEP_MS, Math.min(MAX_STEP_MS, gapMs)) / speed)
    return () => clearTimeout(timer)
  }, [frames, lastStep, step, isPlaying, speed])
  useLayoutEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => handleKey(event, player, lastStep)
    addEventListener('keydown', onKeyDown)
    return () => removeEventListener('keydown', onKeyDown)
  })
  return player
}

/** Ignores a key that the browser or the focused control already handles. */
function handleKey(event: KeyboardEvent, player: ReplayPlayer, lastStep: number): void {
  const { key, shiftKey, altKey, ctrlKey, metaKey, target } = event
  const isIn = (selector: string): boolean => target instanceof Element && target.matches(selector)
  if (altKey || ctrlKey || metaKey || isIn('input[type=search], select, textarea, dialog *, pre'))
    return
  if (key === 'ArrowLeft' || key === 'ArrowRight') {
    const direction = key === 'ArrowLeft' ? -1 : 1
    if (shiftKey) player.skip(direction)
    else player.seek(player.step + direction)
  } else if (key === 'Home' || key === 'End') player.seek(key === 'Home' ? 0 : lastStep)
  else if (key === ' ' && !isIn('button, summary, input[type=checkbox]')) player.toggle()
  else if (key === '-' || key === '+' || key === '=') {
    const index = REPLAY_SPEEDS.indexOf(player.speed) + (key === '-' ? -1 : 1)
    player.setSpeed(REPLAY_SPEEDS[index] ?? player.speed)
  } else return
  event.preventDefault()
}
