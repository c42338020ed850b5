import type { JSX } from 'preact'
import { formatElapsed, formatNumber } from '../format.ts'
import type { Player } from './player.ts'
import type { Replay } from './replay.ts'

interface TimelineProps {
  readonly replay: Replay
  readonly player: Player
}

export function Timeline({ replay, player }: TimelineProps): JSX.Element {
  const { frames, marks, lastStep } = replay
  const { step, isPlaying, seek, skip, toggle } = player
  const timeOf = (at: number): string => formatElapsed(frames[at]?.atMs ?? 0)
  const position = `${timeOf(step)}, step ${formatNumber(step + 1)} of ${formatNumber(lastStep + 1)}`
  const [isFirst, isLast] = [step === 0, step === lastStep]
  return (
    <section class="timeline" aria-label="Timeline">
      <div class="buttons">
        <button aria-disabled={isFirst} onClick={() => skip(-1)}>
          Previous event
        </button>
        <button aria-disabled={isFirst} onClick={() => seek(step - 1)}>
          Previous step
        </button>
        <button class="play" onClick={toggle}>
          {isPlaying ? 'Pause' : 'Play'}
        </button>
        <button aria-disabled={isLast} onClick={() => seek(step + 1)}>
          Next step
        </button>
        <button aria-disabled={isLast} onClick={() => skip(1)}>
          Next event
        </button>
        <strong>{position}</strong>
        <span class="muted keys">
          <span class="mark fault" /> fault · <span class="mark violation" /> violation · ← → step ·
          Shift+← → event · Space play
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
