import { API_NAMES, ERROR_CODES } from '../../broker/index.ts'
import type { Cluster } from '../../fixture/cluster/cluster.ts'
import type { ControlServer } from '../../fixture/base/control-server.ts'
import { addRoutes } from '../../fixture/control/route-server.ts'
import { addControlApi } from '../../fixture/control/server.ts'
import { route, routesFor, type Route } from '../../fixture/control/route.ts'
import { STRING } from '../../fixture/control/schema.ts'
import { withBrokerHosts, type HttpOptions } from '../../src/base/http-options.ts'
import { CONNECT_ROUTES } from './api/connect-routes.ts'
import { groupRoutes } from './api/group-routes.ts'
import { LagStatuses } from './api/lag-statuses.ts'
import { requestRoutes } from './api/request-routes.ts'
import { markServiceTopics, TOPIC_ROUTES } from './api/topic-routes.ts'
import { ClusterSource } from './cluster-source.ts'
import { serveDashboard, type DashboardContent } from './dashboard-server.ts'
import type { Frame } from '../model/frame.ts'
import { ApplicationSource } from './map/application-source.ts'
import { RECORD_ROUTES } from './records/record-routes.ts'
import type { Features } from '../model/page-data.ts'
import { SampleClients } from './sample-clients.ts'

export interface DashboardSetup {
  readonly http: HttpOptions
  /** Default: names the cluster ID. */
  readonly title?: string
  readonly playgroundHtml?: string
  readonly addLessons?: (source: ClusterSource) => {
    /** The routes that the page's lesson panel uses. They are served under `/api`. */
    readonly routes: readonly Route[]
    readonly amend: (frame: Frame) => Frame
  }
  /** Set if the cluster belongs to a run of a scenario, which already observes it. */
  readonly run?: {
    readonly source: ClusterSource
    readonly extend: (content: DashboardContent) => DashboardContent
  }
}

/**
 * Serves the page, its own routes under `/api`, and the control API under `/control`. The server
 * closes when the cluster stops.
 */
export function serveClusterDashboard(k: Cluster, setup: DashboardSetup): Promise<ControlServer> {
  return k.serve('dashboard', () => serve(k, setup))
}

async function serve(k: Cluster, setup: DashboardSetup): Promise<ControlServer> {
  const { http, title = `Cluster ${k.clusterId}`, playgroundHtml, addLessons, run } = setup
  const { components } = k
  const { registry } = components
  const schemas = registry && (await import('./api/registry-api.ts')).registryRoutes(registry)
  const features = featuresOf(k, setup)
  const source = run?.source ?? new ClusterSource(components)
  const lessons = addLessons?.(source)
  const samples = features.hasSampleClients ? new SampleClients(components, source.messages) : null
  const map = features.hasMap ? new ApplicationSource(components) : null
  const lag = new LagStatuses(components.client)
  // The first viewer starts the monitor, which needs a history by the time the groups are shown.
  const frame = async (isOverview?: boolean): Promise<Frame> => {
    lag.start()
    const sampled = markServiceTopics(components, await source.frame(isOverview))
    return (lessons ?? samples)?.amend(sampled) ?? sampled
  }
  const close = async (): Promise<void> => {
    source.close()
    map?.close()
    await Promise.all([lag.close(), samples?.close()])
  }
  const content: DashboardContent = {
    page: { title, features },
    playgroundHtml,
    source: { feed: source.feed, frame, inspect: (id) => source.inspect(id) },
    addRoutes: (app) => {
      app.addHook('onClose', close)
      app.addHook('preHandler', ({ method, url }, reply, done) => {
        // A wait changes nothing, and may span faults that the run injects.
        if (method !== 'GET' && /^\/control\/(?!until\/)/.test(url)) {
          reply.raw.once('close', source.beginViewerAction())
        }
        done()
      })
      const context = addControlApi(app, k, components.events, {
        prefix: '/control',
        registries: components,
        token: http.token,
      })
      const routes = [
        tailsRoute(source),
        ...TOPIC_ROUTES,
        ...RECORD_ROUTES,
        ...(schemas ?? []),
        ...groupRoutes(lag),
        ...CONNECT_ROUTES,
        ...requestRoutes(components),
        ...(samples?.routes() ?? []),
        ...(map?.routes() ?? []),
        ...(lessons?.routes ?? []),
      ]
      addRoutes(app, routesFor(k, routes), context, '/api')
    },
  }
  try {
    await map?.start()
    return await serveDashboard(run?.extend(content) ?? content, withBrokerHosts(http, k.brokers))
  } catch (error) {
    await close()
    throw error
  }
}

function tailsRoute(source: ClusterSource): Route {
  return route(
    'POST /tails',
    'Adds the tails of these partitions to the stream.',
    { partitions: { type: 'array', items: STRING } },
    (_, { partitions }) => source.preferTails(partitions as readonly string[]),
  )
}

function featuresOf({ components }: Cluster, { run, addLessons }: DashboardSetup): Features {
  // Other traffic would change the result of a scenario or a lesson.
  const hasSampleClients = run === undefined && addLessons === undefined

  return {
    hasSampleClients,
    hasMap: hasSampleClients,
    canAdvanceClock: components.clock.aheadMs !== null,
    hasLessons: addLessons !== undefined,
    registryUrl: components.registry?.clientProperties['schema.registry.url'],
    apis: API_NAMES.toSorted(),
    errors: Object.keys(ERROR_CODES)
      .filter((name) => name !== 'NONE')
      .sort(),
  }
}
