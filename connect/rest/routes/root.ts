import { CONNECT_VERSION } from '../../api/connect-version.ts'
import { ok, type RestRoute } from '../rest-route.ts'

/** The commit ID of the Kafka release that this API reproduces. */
const COMMIT = '1156b2752aaa28ea'
const HEALTH_STATUS = { healthy: 200, starting: 503, unhealthy: 500 } as const

export const rootRoutes: readonly RestRoute[] = [
  {
    method: 'GET',
    path: '/',
    consumesJson: false,
    handle: ({ herder }) =>
      ok({ version: CONNECT_VERSION, commit: COMMIT, kafka_cluster_id: herder.clusterId() }),
  },
  {
    method: 'GET',
    path: '/health',
    consumesJson: false,
    handle: async ({ herder }) => {
      const { status, message } = await herder.health()
      return { status: HEALTH_STATUS[status], body: { status, message } }
    },
  },
]
