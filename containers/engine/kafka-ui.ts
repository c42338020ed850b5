// As under `kafkette compose`, a Kafka UI is skipped, and the dashboard takes its port.
import type { Cluster } from '../../fixture/index.ts'
import { startDashboard } from '../../fixture/internal.ts'
import { findKafkaUis } from '../compose/kafka-uis.ts'
import { LOOPBACK } from '../network/port-forwarder.ts'
import { findSecuredServer } from '../servers/cluster-services.ts'
import type { Container, Starter } from './container.ts'
import type { EngineContext } from './engine-context.ts'
import { publishPorts } from './published-ports.ts'

const SKIPPED = 'warning: skipping this Kafka UI; its API is not served'

/** A dashboard closes with its cluster. */
const dashboardPorts = new WeakMap<Cluster, Promise<number>>()

export async function skipUi(ui: Container, context: EngineContext): ReturnType<Starter> {
  const forwarder = await publishPorts(ui, context, () => dashboardPortOf(ui, context))
  ui.log.write('stderr', `kafkette: ${SKIPPED}\n`)
  context.tell(ui, SKIPPED)

  if (ui.options.health !== undefined) ui.health = 'healthy'
  ui.lifecycle.enter('running')
  return async () => forwarder.close()
}

/** Rejects if no broker is running, or if the dashboard would bypass a login. */
async function dashboardPortOf(ui: Container, context: EngineContext): Promise<number> {
  const neighbours = context.network.neighboursOf(ui)
  await Promise.all(neighbours.map(({ lifecycle }) => lifecycle.leaves('starting')))

  const projects = neighbours.flatMap(({ project }) => project ?? [])
  const clusters = projects.flatMap(({ plan }) => plan.clusters)
  const [found] = findKafkaUis({ clusters, skipped: [{ service: ui.spec, notes: [] }] })
  const project = found && projects.find(({ plan }) => plan.clusters.includes(found.cluster))
  if (found === undefined || project === undefined) throw new Error('No broker is running')

  // Each container has a plan of its own, so any secured neighbour may belong to the same cluster.
  const isSecured = projects.some(({ plan }) =>
    plan.clusters.some((cluster) => findSecuredServer(plan, cluster) !== undefined),
  )
  if (found.isRestricted || isSecured) {
    const text = 'the dashboard does not take its port, because that would bypass a login'
    context.tell(ui, `warning: ${text}`)
    throw new Error(text)
  }

  const k = project.clusterOf(found.cluster)
  const http = { host: LOOPBACK, port: 0, allowedHosts: [] }
  const port = dashboardPorts.get(k) ?? startDashboard(k, { http }).then((server) => server.port)
  dashboardPorts.set(k, port)
  return port
}
