import type { JSX } from 'preact'
import type { ScenarioState } from '../../../fixture/observer/model/playground.ts'
import { OutcomePanel } from '../replay/outcome-panel.tsx'

interface ScenarioPanelProps {
  readonly scenario: ScenarioState
  readonly onSeek: (atMs: number) => void
}

export function ScenarioPanel({ scenario, onSeek }: ScenarioPanelProps): JSX.Element {
  const { name, summary, notes, outcome } = scenario
  return (
    <section class="scenario" aria-label="Scenario">
      <h2>{name}</h2>
      <p>{summary}</p>
      {notes.length > 0 && <p class="muted">{notes.join(' ')}</p>}
      <div aria-live="polite">
        {outcome !== null && (
          <OutcomePanel recording={{ steps: [], outcome, notes: [] }} onSelect={onSeek} />
        )}
      </div>
    </section>
  )
}
