import type { JSX } from 'preact'
import { IconButton } from '../components/icon-button.tsx'
import { Icon } from '../components/icon.tsx'
import { formatNumber } from '../format.ts'
import { SpeedSelect } from './speed-select.tsx'
import { useTimeFormat } from '../state/context.ts'
import { REPLAY_SPEEDS, type ReplayPlayer } from './player.ts'
import type { Replay } from './replay.ts'
import { StepLink } from './step-link.tsx'

interface TimelineProps {
  readonly replay: Replay
  readonly player: ReplayPlayer
  /** False in a lesson, which has its own links and primary action. */
  readonly isStandalone: boolean
}

export function Timeline({ replay, player, isStandalone }: TimelineProps): JSX.Element {
  const { frames, marks, lastStep } = replay
  const { step, seek } = player
  const formatTime = useTimeFormat()
  const timeOf = (at: number): string => formatTime(frames[at]?.atMs ?? 0)
  const ordinal = `, step ${formatNumber(step + 1)} of ${formatNumber(lastStep + 1)}`

  return (
    <section class="timeline" aria-label="Timeline">
      <StepButtons replay={replay} player={player} isStandalone={isStandalone} />
      <div class="position">
        <div class="slider">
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
            aria-valuetext={timeOf(step) + ordinal}
            min={0}
            max={lastStep}
            value={step}
            onInput={({ currentTarget }) => seek(currentTarget.valueAsNumber)}
          />
        </div>
        <span>
          {timeOf(step)}
          <span class="muted wide-only">{ordinal}</span>
        </span>
      </div>
      <SpeedSelect speeds={REPLAY_SPEEDS} speed={player.speed} onChange={player.setSpeed} />
      {isStandalone && <StepLink player={player} lastStep={lastStep} />}
    </section>
  )
}

function StepButtons({ replay, player, isStandalone }: TimelineProps): JSX.Element {
  const { step, isPlaying, seek, skip, toggle } = player
  const isFirst = step === 0
  const isLast = step === replay.lastStep
  const verb = isPlaying ? 'Pause' : 'Play'

  return (
    <div class="steps">
      <IconButton
        icon="first"
        label="Previous event"
        shortcut="Shift+←"
        isDisabled={isFirst}
        onClick={() => skip(-1)}
      />
      <IconButton
        icon="back"
        label="Previous step"
        shortcut="←"
        isDisabled={isFirst}
        onClick={() => seek(step - 1)}
      />
      <button
        class={isStandalone ? 'primary' : undefined}
        aria-label={verb}
        title={`${verb} (Space)`}
        onClick={toggle}
      >
        <Icon name={isPlaying ? 'pause' : 'play'} />
      </button>
      <IconButton
        icon="forward"
        label="Next step"
        shortcut="→"
        isDisabled={isLast}
        onClick={() => seek(step + 1)}
      />
      <IconButton
        icon="last"
        label="Next event"
        shortcut="Shift+→"
        isDisabled={isLast}
        onClick={() => skip(1)}
      />
    </div>
  )
}
