import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Dialog, messageOf, Problem } from '../../../dashboard/app/index.ts'
import type { PlayedRun } from './player.ts'
import { MAX_SEED } from './run-request.ts'
import { formatPlayhead } from './speed.ts'
import type { Controls } from './use-playground.ts'

const SHORTCUTS = [
  ['Space', 'Play or pause'],
  ['← →', 'Previous or next message'],
  ['- +', 'Slower or faster'],
  ['End', 'Skip to the result'],
  ['Escape', 'Close the message'],
] as const

interface RunDialogProps {
  readonly run: PlayedRun
  readonly isRecorded: boolean
  readonly controls: Controls
  readonly onClose: () => void
}

/** The seed, the trace hash and the keyboard shortcuts. */
export function RunDialog({ run, isRecorded, controls, onClose }: RunDialogProps): JSX.Element {
  const { player, addressBar, attempt } = controls
  const [hash, setHash] = useState<{ readonly text: string; readonly atMs: number } | null>(null)
  const [error, setError] = useState<string | null>(null)
  const restart = (event: Event): void => {
    event.preventDefault()
    const form = event.currentTarget as HTMLFormElement
    attempt(addressBar.begin({ setup: run.setup, seed: Number(new FormData(form).get('seed')) }))
    form.closest('dialog')?.close()
  }
  const showHash = (): void =>
    void player.traceHash().then(
      (text) => setHash({ text, atMs: player.state.run?.atMs ?? 0 }),
      (reason: unknown) => setError(messageOf(reason)),
    )
  return (
    <Dialog title="This run" class="run-details" onClose={onClose}>
      <p>
        The seed decides the network's delays and every other random choice.
        {isRecorded && ' This lesson is a recording, so it is the same with every seed.'}
      </p>
      <form class="fields" aria-label="Restart" onSubmit={restart}>
        <label class="field">
          Seed
          <input
            name="seed"
            type="number"
            min={0}
            max={MAX_SEED}
            defaultValue={run.seed}
            required
          />
        </label>
        <button>Restart with this seed</button>
      </form>
      <p>Two runs with the same trace hash had the same events at the same times.</p>
      <div class="buttons">
        <button onClick={showHash}>Show the trace hash</button>
      </div>
      <div role="status">
        {hash !== null && (
          <p>
            Trace hash at {formatPlayhead(hash.atMs)}: <code class="trace-hash">{hash.text}</code>
          </p>
        )}
        <Problem error={error} />
      </div>
      <h3>Keyboard</h3>
      <dl>
        {SHORTCUTS.map(([keys, meaning]) => (
          <div key={keys}>
            <dt>
              <kbd>{keys}</kbd>
            </dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
    </Dialog>
  )
}
