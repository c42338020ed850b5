import type { JSX } from 'preact'
import type { Recording } from '../../model/recording.ts'
import { failuresOf, isRoutineError } from '../../model/request-filter.ts'
import type { TraceDetails } from '../../model/trace.ts'
import { Badge } from '../components/badge.tsx'
import { formatCount, formatNumber } from '../format.ts'
import { linkTo } from '../state/location.ts'

interface FailurePanelProps {
  readonly recording: Recording
  readonly trace: TraceDetails
  /** Called when the reader follows a link to the evidence. */
  readonly onFollow: () => void
}

/** Shows why the traced test failed, with links to the evidence. */
export function FailurePanel({ recording, trace, onFollow }: FailurePanelProps): JSX.Element {
  const texts = Object.entries({ Failure: trace.failure, Diagnosis: trace.diagnosis })
  const records = trace.records.filter(({ marker }) => marker === undefined)
  const counts = new Map<string, number>()
  for (const error of trace.requests.flatMap(failuresOf))
    counts.set(error, (counts.get(error) ?? 0) + 1)
  const errors = [...counts].sort(
    ([a], [b]) => Number(isRoutineError(a)) - Number(isRoutineError(b)),
  )

  return (
    <section class="outcome" aria-label="Failed test">
      <div class="heading">
        <Badge tone="bad">Failed</Badge>
        <h2>{recording.outcome.summary}</h2>
      </div>
      <details open>
        <summary>Failure and diagnosis</summary>
        <div class="failure">
          {texts.map(
            ([title, text]) =>
              text !== '' && (
                <pre key={title} role="group" aria-label={title} tabIndex={0}>
                  {text}
                </pre>
              ),
          )}
        </div>
      </details>
      <p class="evidence">
        <a href={linkTo('topics')} onClick={onFollow}>
          {formatCount(records.length, 'record')}
        </a>
        <a href={linkTo('requests')} onClick={onFollow}>
          {formatCount(trace.requests.length, 'request')}
        </a>
        {errors.map(([error, count]) => (
          <a key={error} href={linkTo('requests', error)} onClick={onFollow}>
            <Badge
              tone={isRoutineError(error) ? undefined : 'bad'}
            >{`${formatNumber(count)} × ${error}`}</Badge>
          </a>
        ))}
      </p>
      <p class="muted">
        {[...recording.notes, 'Credentials and the records of internal topics are left out.'].join(
          ' ',
        )}
      </p>
    </section>
  )
}
