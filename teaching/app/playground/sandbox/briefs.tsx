import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { ScenarioState } from '../../../model/playground.ts'
import type { ChallengeState } from '../../../model/sandbox.ts'
import { Badge, Icon, OutcomePanel, type Tone } from '../../../../dashboard/app/index.ts'
import { useSandbox } from './sandbox-context.tsx'

const VERDICTS: Readonly<Record<ChallengeState['verdict'], readonly [Tone, string]>> = {
  open: ['neutral', 'Not solved yet'],
  testing: ['warn', 'Testing'],
  failed: ['bad', 'Test failed'],
  solved: ['good', 'Solved'],
}

interface ChallengeBriefProps {
  readonly challenge: ChallengeState
  /** Set if the panel has no other primary action. */
  readonly isHintPrimary: boolean
}

export function ChallengeBrief({ challenge, isHintPrimary }: ChallengeBriefProps): JSX.Element {
  const { goal, verdict, evidence, hints, explanation } = challenge
  const [tone, text] = VERDICTS[verdict]

  const [shown, setShown] = useState(0)
  const hint = hints[shown - 1]
  const hintLabel = ['Hide the solution', 'Show a solution'][hints.length - shown] ?? 'Show a hint'

  return (
    <>
      <p class={verdict === 'open' && hint === undefined ? undefined : 'wide-only'}>{goal}</p>
      <div class="brief-row">
        <p role="status" class="verdict">
          <Badge tone={tone}>{text}</Badge> {evidence}
        </p>
        {explanation === null && (
          <button
            type="button"
            class={isHintPrimary ? 'primary' : 'quiet'}
            onClick={() => setShown((shown + 1) % (hints.length + 1))}
          >
            {hintLabel}
          </button>
        )}
      </div>
      <div aria-live="polite">
        {explanation !== null && <p class="callout good">{explanation}</p>}
        {explanation === null && hint !== undefined && <p class="callout">{hint}</p>}
      </div>
    </>
  )
}

interface ScenarioBriefProps {
  readonly scenario: ScenarioState
  readonly onSeek: (atMs: number) => void
}

export function ScenarioBrief({ scenario, onSeek }: ScenarioBriefProps): JSX.Element {
  const { summary, notes, outcome } = scenario

  return (
    <>
      <p class={outcome === null ? undefined : 'wide-only'}>{summary}</p>
      {notes.length > 0 && <p class="muted">{notes.join(' ')}</p>}
      <div aria-live="polite">
        {outcome !== null && (
          <OutcomePanel recording={{ steps: [], outcome, notes: [] }} onSelect={onSeek} />
        )}
      </div>
    </>
  )
}

export function ControlsKey(): JSX.Element {
  const { allows } = useSandbox()

  return (
    <div class="controls-key wide-only">
      <h3>In the picture</h3>
      <p hidden={!allows('kill')}>
        <Icon name="power" /> Kill a machine, or start it again
      </p>
      <p hidden={!allows('cut')}>
        <Icon name="scissors" /> Cut a link, or heal it again
      </p>
      <p>
        <Icon name="more" /> Open the settings and other actions
      </p>
    </div>
  )
}
