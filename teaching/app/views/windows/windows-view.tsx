import type { JSX } from 'preact'
import type { WindowRun } from '../../../../dashboard/model/index.ts'
import { Badge, EmptyState, formatCount, useDashboard } from '../../../../dashboard/app/index.ts'
import { RunChart } from './run-chart.tsx'

/** Fits the lesson's runs, so that the axis does not move while one is in progress. */
const MIN_SPAN_MS = 3400
const MARGIN_MS = 200
const MARKS = {
  input: 'input record',
  running: 'records in the window',
  commit: 'commit',
  intermediate: 'intermediate result',
  final: 'final result',
}

export function WindowsView(): JSX.Element {
  const { exhibits } = useDashboard().frame
  const runs = exhibits.flatMap((each) => (each.view === 'windows' ? (each.run ?? []) : []))
  const spanMs = Math.max(MIN_SPAN_MS, ...runs.map(({ elapsedMs }) => elapsedMs + MARGIN_MS))
  return (
    <section class="windows" aria-labelledby="windows-title">
      <h2 id="windows-title" class="visually-hidden">
        Windows
      </h2>
      {runs.length === 0 && (
        <EmptyState title="No clicks yet">
          <p>Each round runs a Kafka Streams application, and adds its timeline here.</p>
        </EmptyState>
      )}
      {runs.length > 0 && (
        <ul class="marks" aria-label="Legend">
          {Object.entries(MARKS).map(([mark, label]) => (
            <li key={mark} class={mark}>
              {label}
            </li>
          ))}
        </ul>
      )}
      {runs.toReversed().map((run) => (
        <RunCard key={run.title} run={run} spanMs={spanMs} />
      ))}
    </section>
  )
}

interface RunCardProps {
  readonly run: WindowRun
  readonly spanMs: number
}

function RunCard({ run, spanMs }: RunCardProps): JSX.Element {
  const results = run.windows.flatMap((window) => window.results)
  const finals = results.filter(({ isFinal }) => isFinal).length
  const intermediates = results.length - finals
  return (
    <article class="card" aria-label={run.title}>
      <div class="heading">
        <h3>{run.title}</h3>
        <Badge tone={intermediates > 0 ? 'warn' : 'neutral'}>{intermediates} intermediate</Badge>
        <Badge tone={finals > 0 ? 'good' : 'neutral'}>{finals} final</Badge>
      </div>
      <RunChart run={run} spanMs={spanMs} label={describeRun(run)} />
    </article>
  )
}

/** The chart as text, for screen readers. */
function describeRun({ windows, commitsMs }: WindowRun): string {
  const sentences = windows.map(({ startMs, endMs, inputsMs, results }) => {
    const counts = results.map(({ count }) => count).join(', ') || 'nothing'
    const inputs = formatCount(inputsMs.length, 'input record')
    return `Window ${startMs / 1000} to ${endMs / 1000} s: ${inputs}, emitted ${counts}.`
  })
  return [...sentences, `${formatCount(commitsMs.length, 'commit')}.`].join(' ')
}
