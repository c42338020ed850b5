import type { JSX } from 'preact'
import { formatNumber } from '../format.ts'
import { SpeedSelect } from '../playground/speed-select.tsx'
import { useDashboard, useTimeFormat } from '../state/context.ts'
import { REPLAY_SPEEDS, type Player } from './player.ts'
import type { Replay } from './replay.ts'
import { StepLink } from './step-link.tsx'

interface TimelineProps {
  readonly replay: Replay
  readonly player: Player
  /** False inside the playground, which has its own links. */
  readonly hasLink: boolean
}

export function Timeline({ replay, player, hasLink }: TimelineProps): JSX.Element {
  const { frames, marks, lastStep } = replay
  const { step, isPlaying, seek, skip, toggle } = player
  const { trace } = useDashboard()
  const formatTime = useTimeFormat()
  const timeOf = (at: number): string => formatTime(frames[at]?.atMs ?? 0)
  const position = `${timeOf(step)}, step ${formatNumber(step + 1)} of ${formatNumber(lastStep + 1)}`
  const [isFirst, isLast] = [step === 0, step === lastStep]
  return (
    <section class="timeline" aria-label="Timeline">
      <div class="buttons">
        <button title="Shift+←" aria-disabled={isFirst} onClick={() => skip(-1)}>
          Previous event
        </button>
        <button title="←" aria-disabled={isFirst} onClick={() => seek(step - 1)}>
          Previous step
        </button>
        <button class="play" title="Space" onClick={toggle}>
          {isPlaying ? 'Pause' : 'Play'}
        </button>
        <button title="→" aria-disabled={isLast} onClick={() => seek(step + 1)}>
          Next step
        </button>
        <button title="Shift+→" aria-disabled={isLast} onClick={() => skip(1)}>
          Next event
        </button>
        <SpeedSelect speeds={REPLAY_SPEEDS} speed={player.speed} onChange={player.setSpeed} />
        {hasLink && <StepLink player={player} lastStep={lastStep} />}
        <strong>{position}</strong>
        <span class="muted keys">
          <span class="mark fault" /> fault
          {trace === undefined && (
            <>
              {' '}
              · <span class="mark violation" /> violation
            </>
          )}
        </span>
      </div>
      <div class="marks">
        {marks.map(({ kind, step: at, text }, index) => {
          const label = `${kind === 'fault' ? 'Fault' : 'Violation'} at ${timeOf(at)}: ${text}`
          return (
            <button
              key={index}
              class={`mark ${kind}`}
              style={{ left: `${(at / Math.max(1, lastStep)) * 100}%` }}
              title={label}
              aria-label={label}
              onClick={() => seek(at)}
            />
          )
        })}
      </div>
      <input
        type="range"
        aria-label="Step"
        aria-valuetext={position}
        min={0}
        max={lastStep}
        value={step}
        onInput={({ currentTarget }) => seek(currentTarget.valueAsNumber)}
      />
    </section>
  )
}
