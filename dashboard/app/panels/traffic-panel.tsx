import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { SampleClientRow } from '../../model/responses.ts'
import { Problem } from '../components/problem.tsx'
import { useDashboard } from '../state/context.ts'
import { request, useAction, usePolling } from '../state/requests.ts'

type Rows = readonly SampleClientRow[]

export function TrafficPanel(): JSX.Element {
  return (
    <section aria-labelledby="traffic-title">
      <h2 id="traffic-title">Sample traffic</h2>
      <div class="buttons">
        <SampleButtons />
      </div>
    </section>
  )
}

/** Starts and stops the server's sample producer and consumer. */
export function SampleButtons(): JSX.Element {
  const polled = usePolling<Rows>('api/clients').value
  // The response to a click is newer than the last poll.
  const [response, setResponse] = useState<{ readonly rows: Rows; readonly after: Rows | null }>()
  const rows = (response?.after === polled ? response.rows : polled) ?? []

  const run = useAction()
  const toggle = ({ role, isRunning }: SampleClientRow): Promise<void> =>
    run(async () =>
      setResponse({ rows: await send(role, isRunning ? 'stop' : 'start'), after: polled }),
    )

  return (
    <>
      {rows.map((row) => (
        <button key={row.role} title={`Uses topic ${row.topic}`} onClick={() => void toggle(row)}>
          {row.isRunning ? 'Stop' : 'Start'} sample {row.role}
        </button>
      ))}
      {rows.map(({ role, error }) => (
        <Problem key={role} error={error && `The ${role} failed: ${error}`} />
      ))}
    </>
  )
}

/** Starts both sample clients. A second click does no harm. */
export function StartSamplesButton({ isPrimary }: { readonly isPrimary: boolean }): JSX.Element {
  const { reportSuccess } = useDashboard()
  const run = useAction()

  const start = async (): Promise<void> => {
    await send('producer', 'start')
    await send('consumer', 'start')
    reportSuccess('The sample clients are running. You can stop them in the map options.')
  }

  return (
    <button class={isPrimary ? 'primary' : undefined} onClick={() => void run(start)}>
      Start sample clients
    </button>
  )
}

function send(role: SampleClientRow['role'], action: 'start' | 'stop'): Promise<Rows> {
  return request({ method: 'POST', path: `api/clients/${role}/${action}` })
}
