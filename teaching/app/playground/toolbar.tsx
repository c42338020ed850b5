import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { isTaught } from '../../../dashboard/model/index.ts'
import { CopyButton, Menu, useDashboard } from '../../../dashboard/app/index.ts'
import { isRecording } from './player.ts'
import { RunDialog } from './run-dialog.tsx'
import { TimeControls } from './time-controls.tsx'
import type { Playground } from './use-playground.ts'

export function Toolbar({ playground }: { readonly playground: Playground }): JSX.Element {
  const { state, controls } = playground
  const { run, activity, showsRoutine } = state
  const { player, addressBar } = controls
  const hasMessages = isTaught(useDashboard().taught, 'message')
  const [showsRun, setShowsRun] = useState(false)

  return (
    <section class="playground-bar" aria-label="Playground">
      <TimeControls state={state} controls={controls} hasSteps={hasMessages} />
      <Menu label="Run options" isIconOnly>
        <CopyButton label="Copy link" text={() => addressBar.url()} />
        <button aria-haspopup="dialog" onClick={() => setShowsRun(true)}>
          Seed and shortcuts
        </button>
        {(hasMessages || showsRoutine) && (
          <label class="checkbox" title="Heartbeats, empty fetches and other messages that repeat">
            <input
              type="checkbox"
              checked={showsRoutine}
              onChange={({ currentTarget }) =>
                player.configure({ showsRoutine: currentTarget.checked })
              }
            />
            Routine messages
          </label>
        )}
      </Menu>
      {showsRun && run !== null && (
        <RunDialog
          run={run}
          isRecorded={isRecording(activity)}
          controls={controls}
          onClose={() => setShowsRun(false)}
        />
      )}
    </section>
  )
}

/** The most serious of the page's problems, with the button that resolves it. */
export function Notice({ playground }: { readonly playground: Playground }): JSX.Element {
  const { state, controls, problem, failure } = playground
  const { run, runNumber } = state
  const [warnedRun, setWarnedRun] = useState(0)
  const show = (text: string, label: string, onClick: () => void): JSX.Element => (
    <div role="alert" class="notice toast">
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
  return <div role="alert" class="visually-hidden" />
}
