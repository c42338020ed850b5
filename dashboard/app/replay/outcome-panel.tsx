import type { JSX } from 'preact'
import type { Recording } from '../../model/recording.ts'
import { Badge } from '../components/badge.tsx'
import { formatElapsed } from '../format.ts'

interface OutcomePanelProps {
  readonly recording: Recording
  /** Receives the time of the event that the reader wants to see. */
  readonly onSelect: (atMs: number) => void
}

export function OutcomePanel({ recording, onSelect }: OutcomePanelProps): JSX.Element {
  const { verdict, summary, details, timeline, violationMs } = recording.outcome
  const [headline, ...rest] = summary.split('\n')
  const paragraphs = rest.length > 0 ? [rest.join('\n'), ...details] : details
  return (
    <section class="outcome" aria-label="Verdict">
      <div class="heading">
        <Badge tone={verdict === 'pass' ? 'good' : 'bad'}>{`Verdict: ${verdict}`}</Badge>
        <h2>{headline}</h2>
        {violationMs !== null && (
          <button onClick={() => onSelect(violationMs)}>Go to the violation</button>
        )}
      </div>
      {recording.notes.length > 0 && <p class="muted">{recording.notes.join(' ')}</p>}
      {paragraphs.length + timeline.length > 0 && (
        <details open>
          <summary>Explanation</summary>
          <div class="explanation" role="group" aria-label="Explanation" tabIndex={0}>
            {timeline.length > 0 && (
              <ol>
                {timeline.map(({ atMs, text }, index) => (
                  <li key={index}>
                    <button title="Go to this step" onClick={() => onSelect(atMs)}>
                      {formatElapsed(atMs)}
                    </button>
                    {text}
                  </li>
                ))}
              </ol>
            )}
            <div>
              {paragraphs.map((text, index) => (
                <p key={index}>{text}</p>
              ))}
            </div>
          </div>
        </details>
      )}
    </section>
  )
}
