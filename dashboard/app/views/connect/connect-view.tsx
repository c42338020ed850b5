import type { JSX } from 'preact'
import type { WorkerState } from '../../../model/frame.ts'
import type { ConnectorRow } from '../../../model/responses.ts'
import { StateBadge } from '../../components/badge.tsx'
import { EmptyState } from '../../components/empty-state.tsx'
import { usePage } from '../../components/pager.tsx'
import { Problem } from '../../components/problem.tsx'
import { ProcessButtons } from '../../components/action-button.tsx'
import { ViewHeader } from '../../components/view-header.tsx'
import { formatList } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo, useLocation } from '../../state/location.ts'
import { usePolling } from '../../state/requests.ts'
import { ConnectorCard } from './connector-card.tsx'
import { EditConnector, NewConnector } from './connector-editor.tsx'

export function ConnectView(): JSX.Element {
  const { workers } = useDashboard().frame
  const { id, query } = useLocation()

  if (workers.length === 0) {
    return (
      <>
        <ViewHeader title="Connect" />
        <EmptyState title="This cluster has no Connect workers">
          <p>
            Start it with <code>--connect 2</code> or <code>{'connect: { workers: 2 }'}</code>, or
            add a worker to its Compose file.
          </p>
        </EmptyState>
      </>
    )
  }

  if (query.get('tab') !== 'config') return <Connectors selected={id} />
  return id === null ? <NewConnector /> : <EditConnector key={id} name={id} />
}

/** The selected connector comes first. */
function Connectors({ selected }: { readonly selected: string | null }): JSX.Element {
  const { workers } = useDashboard().frame
  const canRespond = workers.some(({ process }) => process === 'running')

  // A paused worker never responds, so a change of the workers restarts the polling.
  const path = `api/connectors#${workers.map(({ process }) => process).join()}`
  const { value, error } = usePolling<readonly ConnectorRow[]>(canRespond ? path : null)
  const connectors = (value ?? []).toSorted(
    (a, b) => Number(b.name === selected) - Number(a.name === selected),
  )
  const { items, pager } = usePage(connectors, 10, 'connectors')

  return (
    <>
      <section aria-labelledby="connectors-title">
        <ViewHeader title="Connectors" id="connectors-title" detail={value?.length}>
          {value !== null && (
            <a class="button primary" href={linkTo('connect', undefined, { tab: 'config' })}>
              New connector
            </a>
          )}
        </ViewHeader>
        <Problem error={canRespond ? error : 'No worker is running, so these states may be old.'} />
        {value?.length === 0 && (
          <EmptyState title="There are no connectors yet">
            <p>Paste a config or choose a plugin, and Kafkette checks it before it runs.</p>
          </EmptyState>
        )}
        {items.map((connector) => (
          <ConnectorCard key={connector.name} connector={connector} workers={workers} />
        ))}
        {pager}
      </section>
      <section aria-labelledby="workers-title">
        <h2 id="workers-title">Workers</h2>
        <div class="cards nodes">
          {workers.map((worker) => (
            <WorkerCard key={worker.id} worker={worker} connectors={connectors} />
          ))}
        </div>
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
