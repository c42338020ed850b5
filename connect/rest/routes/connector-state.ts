import type { TargetState } from '../../common/run-state.ts'
import { reportJson } from '../entities.ts'
import {
  ACCEPTED,
  flag,
  NO_CONTENT,
  ok,
  param,
  type RestResponse,
  type RestRoute,
} from '../rest-route.ts'

export const connectorStateRoutes: readonly RestRoute[] = [
  {
    method: 'GET',
    path: '/connectors/:connector/status',
    handle: (request) => ok(reportJson(request.herder.report(param(request, 'connector')))),
  },
  targetRoute('pause', 'PAUSED', ACCEPTED),
  targetRoute('resume', 'STARTED', ACCEPTED),
  targetRoute('stop', 'STOPPED', NO_CONTENT),
  {
    method: 'POST',
    path: '/connectors/:connector/restart',
    handle: async (request) => {
      const connector = param(request, 'connector')
      const includeTasks = flag(request, 'includeTasks')
      const onlyFailed = flag(request, 'onlyFailed')
      if (!includeTasks && !onlyFailed) {
        await request.herder.restartConnector(connector)
        return NO_CONTENT
      }
      const report = await request.herder.restart({ connector, includeTasks, onlyFailed })
      return { status: 202, body: reportJson(report) }
    },
  },
]

function targetRoute(action: string, target: TargetState, response: RestResponse): RestRoute {
  return {
    method: 'PUT',
    path: `/connectors/:connector/${action}`,
    handle: async (request) => {
      await request.herder.setTarget(param(request, 'connector'), target)
      return response
    },
  }
}
