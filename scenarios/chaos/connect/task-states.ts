import type { Cluster, ConnectorStatus } from '../../../fixture/index.ts'
import type { RunClock } from '../run-clock.ts'

/** A worker may forward a request to one that is paused, and then does not respond. */
const REQUEST_MS = 5000

export type Worker = Cluster['connect']['workers'][number]

export interface InstanceState {
  readonly connector: string
  /** Null for the connector itself. */
  readonly task: number | null
  readonly state: string
  readonly trace: string
  /** Undefined if its worker has died or is paused. */
  readonly worker: Worker | undefined
}

/** Returns null if no worker responds. */
export async function readStates(
  { connect }: Cluster,
  clock: RunClock,
): Promise<readonly InstanceState[] | null> {
  const response = await tryRequest({ connect }, clock, 'GET', 'connectors?expand=status')
  if (response === undefined) return null
  const responsive = connect.workers.filter(({ isRunning, isPaused }) => isRunning && !isPaused)
  return Object.values(response as Record<string, { status?: ConnectorStatus }>).flatMap(
    ({ status }) =>
      status === undefined
        ? []
        : [{ ...status.connector, id: null }, ...status.tasks].map((each) => ({
            connector: status.name,
            task: each.id,
            state: each.state,
            trace: each.trace ?? '',
            worker: responsive.find(({ url }) => url.endsWith(`//${each.worker_id}`)),
          })),
  )
}

/** Returns undefined if the request fails, as it may during any fault. */
export function tryRequest(
  { connect }: Pick<Cluster, 'connect'>,
  clock: RunClock,
  method: string,
  path: string,
): Promise<unknown> {
  return clock.within(
    REQUEST_MS,
    connect.request(method, path).catch(() => undefined),
  )
}

export function connectorPath(name: string): string {
  return `connectors/${encodeURIComponent(name)}`
}

/** Returns a label such as `task 0 of "orders"`. */
export function nameOf({ connector, task }: InstanceState): string {
  return `${task === null ? 'connector' : `task ${task} of`} ${JSON.stringify(connector)}`
}
