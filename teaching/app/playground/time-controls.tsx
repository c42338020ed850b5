import type { JSX } from 'preact'
import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import { IconButton, SpeedSelect } from '../../../dashboard/app/index.ts'
import { awaitsResult, type PlayerState, type PlayedRun } from './player.ts'
import { formatPlayhead, nextSpeed, SPEEDS } from './speed.ts'
import type { Controls } from './use-playground.ts'

/** A shorter seek would only make its progress bar flash. */
const LONG_SEEK_MS = 300

interface PlayButtonProps {
  readonly state: PlayerState
  readonly controls: Controls
}

interface TimeControlsProps extends PlayButtonProps {
  /** Whether it has the buttons for single steps. Their keys always work. */
  readonly hasSteps: boolean
}

export function TimeControls({ state, controls, hasSteps }: TimeControlsProps): JSX.Element {
  const { player, attempt } = controls
  const { run, speed } = state

  useLayoutEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => handleKey(event, controls)
    addEventListener('keydown', onKeyDown)
    return () => removeEventListener('keydown', onKeyDown)
  }, [controls])

  return (
    <div class="time-controls" role="group" aria-label="Time">
      {hasSteps && (
        <IconButton
          icon="back"
          label="Previous message"
          shortcut="←"
          onClick={() => attempt(player.step(-1))}
        />
      )}
      <PlayButton state={state} controls={controls} />
      {hasSteps && (
        <IconButton
          icon="forward"
          label="Next message"
          shortcut="→"
          onClick={() => attempt(player.step(1))}
        />
      )}
      {run?.setup.kind !== 'sandbox' && (
        <IconButton
          icon="last"
          label="Skip to the result"
          shortcut="End"
          isDisabled={!awaitsResult(state)}
          onClick={() => player.setMode('skipping')}
        />
      )}
      <Scrubber run={run} controls={controls} />
      <SpeedSelect
        speeds={SPEEDS}
        speed={speed}
        onChange={(chosen) => player.configure({ speed: chosen })}
      />
    </div>
  )
}

export function PlayButton({ state, controls }: PlayButtonProps): JSX.Element {
  const isPaused = state.mode === 'paused'

  return (
    <IconButton
      icon={isPaused ? 'play' : 'pause'}
      label={isPaused ? 'Play' : 'Pause'}
      onClick={() => controls.player.toggle()}
    />
  )
}

interface ScrubberProps {
  readonly run: PlayedRun | null
  readonly controls: Controls
}

function Scrubber({ run, controls: { player, attempt } }: ScrubberProps): JSX.Element {
  const { atMs = 0, startMs = 0, endMs = 0, targetMs = null } = run ?? {}
  /** The thumb stays where the viewer has put it while the worker is still on its way there. */
  const [chosen, setChosen] = useState<{ readonly atMs: number } | null>(null)
  const isLongSeek = useIsLasting(targetMs !== null && targetMs > atMs, LONG_SEEK_MS)
  const shownMs = chosen?.atMs ?? Math.max(atMs, targetMs ?? 0)
  const seek = (toMs: number): void => {
    const mine = { atMs: toMs }
    setChosen(mine)
    attempt(player.seek(toMs).finally(() => setChosen((last) => (last === mine ? null : last))))
  }
  return (
    <div class="scrubber">
      <input
        type="range"
        aria-label="Playhead"
        aria-valuetext={formatPlayhead(shownMs)}
        min={startMs}
        max={Math.max(endMs, shownMs)}
        step="any"
        value={shownMs}
        onInput={({ currentTarget }) => seek(currentTarget.valueAsNumber)}
      />
      <time class="wide-only">{formatPlayhead(shownMs)}</time>
      {isLongSeek && targetMs !== null && (
        <div class="seek-progress">
          <label>
            Repeating the run: {formatPlayhead(atMs)} <progress max={targetMs} value={atMs} />
          </label>
          <button onClick={() => attempt(player.stopSeeking())}>Stop here</button>
        </div>
      )}
    </div>
  )
}

/** Whether the condition has held for this long. */
function useIsLasting(holds: boolean, durationMs: number): boolean {
  const [isLasting, setIsLasting] = useState(false)
  useEffect(() => {
    setIsLasting(false)
    const timer = holds ? setTimeout(() => setIsLasting(true), durationMs) : undefined
    return () => clearTimeout(timer)
  }, [holds, durationMs])
  return holds && isLasting
}

/** Ignores a key that the browser or the focused control already handles. */
function handleKey(event: KeyboardEvent, { player, attempt }: Controls): void {
  const { key, altKey, ctrlKey, metaKey, target, defaultPrevented } = event
  const isIn = (selector: string): boolean =>
    target instanceof Element && target.closest(selector) !== null
  if (altKey || ctrlKey || metaKey || defaultPrevented) return
  if (document.querySelector('dialog[open]') !== null) return
  if (key === 'Escape' && document.querySelector(':popover-open') !== null) return
  if (isIn('select, textarea, input:not([type=checkbox], [type=range])')) return
  if (key === ' ' && !isIn('button, [role=button], summary, [type=checkbox]')) player.toggle()
  else if ((key === 'ArrowLeft' || key === 'ArrowRight') && !isIn('[type=range], pre')) {
    attempt(player.step(key === 'ArrowLeft' ? -1 : 1))
  } else if (key === '-' || key === '+' || key === '=') {
    player.configure({ speed: nextSpeed(player.state.speed, key === '-' ? -1 : 1) })
  } else if (key === 'End' && !isIn('[type=range], pre, ol') && awaitsResult(player.state)) {
    player.setMode('skipping')
  } else if (key === 'Escape') attempt(player.select(null))
  else return
  event.preventDefault()
}
