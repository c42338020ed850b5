import type { JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { CatalogueDialog } from './catalogue-dialog.tsx'
import type { Completed } from './completed.ts'
import { CopyLink } from './copy-link.tsx'
import { isRecording } from './player.ts'
import { RunDialog } from './run-dialog.tsx'
import { TimeControls } from './time-controls.tsx'
import type { Playground } from './use-playground.ts'

interface ToolbarProps {
  readonly playground: Playground
  readonly completed: Completed
}

export function Toolbar({ playground, completed }: ToolbarProps): JSX.Element {
  const { state, controls, catalogue } = playground
  const { run } = state
  const [dialog, setDialog] = useState<'catalogue' | 'run' | null>(null)
  const isRecorded = isRecording(state.activity)
  const close = (): void => setDialog(null)
  // The run continues behind the dialog, whose long list must not be rebuilt for every frame.
  const catalogueDialog = useMemo(
    () => <CatalogueDialog catalogue={catalogue} completed={completed} onClose={close} />,
    [catalogue, completed],
  )
  return (
    <section class="playground-bar" aria-label="Playground">
      <div class="bar">
        <button class="choose" aria-haspopup="dialog" onClick={() => setDialog('catalogue')}>
          Lessons and more
        </button>
        <TimeControls state={state} controls={controls} />
        <div class="buttons">
          {run !== null && (
            <button
              aria-haspopup="dialog"
              title="Seed, trace hash and keyboard shortcuts"
              onClick={() => setDialog('run')}
            >
              Seed {run.seed}
            </button>
          )}
          <CopyLink addressBar={controls.addressBar} />
        </div>
      </div>
      <Notice playground={playground} />
      {dialog === 'catalogue' && catalogueDialog}
      {dialog === 'run' && run !== null && (
        <RunDialog run={run} isRecorded={isRecorded} controls={controls} onClose={close} />
      )}
    </section>
  )
}

/** The most serious of the page's problems, with the button that resolves it. */
function Notice({ playground }: { readonly playground: Playground }): JSX.Element {
  const { state, controls, problem, failure } = playground
  const { run, runNumber } = state
  const [warnedRun, setWarnedRun] = useState(0)
  const show = (text: string, label: string, onClick: () => void): JSX.Element => (
    <div role="alert" class="notice">
      <p>{text}</p>
      <button onClick={onClick}>{label}</button>
    </div>
  )
  if (failure !== null) return show(failure, 'Reload', () => location.reload())
  if (problem !== null) return show(problem, 'Dismiss', controls.dismiss)
  if (run?.phase === 'failed') {
    return show(`The run has failed: ${run.error}`, 'Restart the run', () =>
      controls.attempt(controls.addressBar.begin({ setup: run.setup, seed: run.seed })),
    )
  }
  if (run !== null && run.warning !== null && warnedRun !== runNumber) {
    return show(run.warning, 'Dismiss', () => setWarnedRun(runNumber))
  }
  return <div role="alert" />
}
