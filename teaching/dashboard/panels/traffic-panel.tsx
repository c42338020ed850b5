import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { SampleClientRow } from '../../../fixture/observer/model/responses.ts'
import { Problem } from '../components/problem.tsx'
import { request, useAction, usePolling } from '../state/requests.ts'

type Rows = readonly SampleClientRow[]

/** Starts and stops the server's sample producer and consumer. */
export function TrafficPanel(): JSX.Element {
  const polled = usePolling<Rows>('api/clients').value
  // The response to a click is newer than the last poll.
  const [response, setResponse] = useState<{ readonly rows: Rows; readonly after: Rows | null }>()
  const rows = (response?.after === polled ? response.rows : polled) ?? []
  const run = useAction()
  const toggle = ({ role, isRunning }: SampleClientRow): Promise<void> =>
    run(async () => {
      const path = `api/clients/${role}/${isRunning ? 'stop' : 'start'}`
      setResponse({ rows: await request({ method: 'POST', path }), after: polled })
    })
  return (
    <section aria-labelledby="traffic-title">
      <h2 id="traffic-title">Sample traffic</h2>
      <div class="buttons">
        {rows.map((row) => (
          <button key={row.role} title={`Uses topic ${row.topic}`} onClick={() => void toggle(row)}>
            {row.isRunning ? 'Stop' : 'Start'} {row.role}
          </button>
        ))}
      </div>
      {rows.map(({ role, error }) => (
        <Problem key={role} error={error && `The ${role} failed: ${error}`} />
      ))}
    </section>
  )
}
