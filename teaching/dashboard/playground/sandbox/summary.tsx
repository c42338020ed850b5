// The counter and a challenge's goal and verdict.
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { ChallengeState, SandboxState } from '../../../../fixture/observer/model/sandbox.ts'
import { Badge, type Tone } from '../../components/badge.tsx'
import { formatCount } from '../../format.ts'
import { ActButton } from './controls.tsx'

const VERDICTS: Readonly<Record<ChallengeState['verdict'], readonly [Tone, string]>> = {
  open: ['neutral', 'Not solved yet'],
  testing: ['warn', 'Testing'],
  failed: ['bad', 'Test failed'],
  solved: ['good', 'Solved'],
}

export function ChallengeGoal({ challenge }: { readonly challenge: ChallengeState }): JSX.Element {
  const { goal, verdict, evidence, hasTest } = challenge
  const [tone, text] = VERDICTS[verdict]
  return (
    <>
      <p>{goal}</p>
      <p role="status" class="verdict">
        <Badge tone={tone}>{text}</Badge> {evidence}
      </p>
      {hasTest && <ActButton action={{ kind: 'run-test' }}>Run the test</ActButton>}
    </>
  )
}

/** The hints, one at a time, and after the solution the explanation. */
export function ChallengeHelp({ challenge }: { readonly challenge: ChallengeState }): JSX.Element {
  const { hints, explanation } = challenge
  const [shown, setShown] = useState(0)
  if (explanation !== null) return <p class="explanation">{explanation}</p>
  const isLast = shown === hints.length - 1
  return (
    <div class="hints">
      <div aria-live="polite">
        {hints.slice(0, shown).map((hint) => (
          <p key={hint}>{hint}</p>
        ))}
      </div>
      <button type="button" onClick={() => setShown((shown + 1) % (hints.length + 1))}>
        {shown === hints.length ? 'Hide the hints' : isLast ? 'Show a solution' : 'Show a hint'}
      </button>
    </div>
  )
}

export function Counter({ state }: { readonly state: SandboxState }): JSX.Element {
  const { acknowledged, lost, duplicated, failed } = state.counts
  return (
    <>
      <dl class="counter" aria-label="Records">
        <Count name="Acknowledged" value={acknowledged} title="The producer reported success" />
        <Count name="Lost" value={lost} isBad title="Acknowledged, but not in the leader's log" />
        <Count
          name="Duplicated"
          value={duplicated}
          isBad
          title="Extra copies in the leader's log"
        />
      </dl>
      {failed > 0 && <p class="problem">{formatCount(failed, 'send')} failed.</p>}
      {state.groups.length > 0 && (
        <table class="group-counts">
          <thead>
            <tr>
              <th>Group</th>
              <th>Processed</th>
              <th title="Never processed, although a later record was">Skipped</th>
              <th title="Processed more than once">Repeated</th>
            </tr>
          </thead>
          <tbody>
            {state.groups.map(({ group, processed, skipped, repeated }) => (
              <tr key={group}>
                <td title={group}>{group}</td>
                <td>{processed}</td>
                <td class={skipped > 0 ? 'problem' : undefined}>{skipped}</td>
                <td class={repeated > 0 ? 'problem' : undefined}>{repeated}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </>
  )
}

interface CountProps {
  readonly name: string
  readonly title: string
  readonly value: number
  readonly isBad?: boolean
}

function Count({ name, title, value, isBad = false }: CountProps): JSX.Element {
  return (
    <div class={isBad && value > 0 ? 'bad' : undefined} title={title}>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  )
}
