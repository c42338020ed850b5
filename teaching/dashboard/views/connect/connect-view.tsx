import type { JSX } from 'preact'
import type { WorkerState } from '../../../../fixture/observer/model/frame.ts'
import type { ConnectorRow } from '../../../../fixture/observer/model/responses.ts'
import { StateBadge } from '../../components/badge.tsx'
import { usePage } from '../../components/pager.tsx'
import { Problem } from '../../components/problem.tsx'
import { ProcessButtons } from '../../components/action-button.tsx'
import { formatList } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { usePolling } from '../../state/requests.ts'
import { ConnectorCard } from './connector-card.tsx'

export function ConnectView(): JSX.Element {
  const { workers } = useDashboard().frame
  const canRespond = workers.some(({ process }) => process === 'running')
  // A paused worker never responds, so a change of the workers restarts the polling.
  const path = `api/connectors#${workers.map(({ process }) => process).join()}`
  const { value, error } = usePolling<readonly ConnectorRow[]>(canRespond ? path : null)
  const connectors = value ?? []
  const { items, pager } = usePage(connectors, 10, 'connectors')
  if (workers.length === 0) {
    return (
      <>
        <h2>Connect</h2>
        <p class="empty">
          This cluster has no Connect workers. Start it with <code>--connect 2</code> or{' '}
          <code>{'connect: { workers: 2 }'}</code>.
        </p>
      </>
    )
  }
  return (
    <>
      <section aria-labelledby="workers-title">
        <h2 id="workers-title">Connect workers</h2>
        <div class="cards nodes">
          {workers.map((worker) => (
            <WorkerCard key={worker.id} worker={worker} connectors={connectors} />
          ))}
        </div>
      </section>
      <section aria-labelledby="connectors-title">
        <h2 id="connectors-title">Connectors</h2>
        <Problem error={canRespond ? error : 'No worker is running, so these states may be old.'} />
        {value?.length === 0 && (
          <p class="empty">There are no connectors. Create one through a worker's REST API.</p>
        )}
        {items.map((connector) => (
          <ConnectorCard key={connector.name} connector={connector} workers={workers} />
        ))}
        {pager}
      </section>
    </>
  )
}

interface WorkerCardProps {
  readonly worker: WorkerState
  readonly connectors: readonly ConnectorRow[]
}

function WorkerCard({
  worker: { id, process, address },
  connectors,
}: WorkerCardProps): JSX.Element {
  const tasks = connectors.flatMap(({ name, tasks: all }) =>
    all
      .filter(({ worker, state }) => worker === address && state !== 'UNASSIGNED')
      .map((task) => `${name}-${task.id}`),
  )
  return (
    <article class={`card ${process}`} aria-label={`Worker ${id}`}>
      <div class="heading">
        <h3>Worker {id}</h3>
        <StateBadge state={process} />
      </div>
      <dl>
        <dt>REST API</dt>
        <dd>{address ?? '–'}</dd>
        <dt>Tasks</dt>
        <dd>{formatList(tasks, 8) || 'none'}</dd>
      </dl>
      <ProcessButtons target={`worker ${id}`} path={`/connect/workers/${id}`} process={process} />
    </article>
  )
}
