import { RequestError } from '../../api/errors.ts'
import type { TaskId } from '../../common/task-id.ts'
import { taskReportJson } from '../entities.ts'
import { NO_CONTENT, ok, param, type RestRequest, type RestRoute } from '../rest-route.ts'

export const connectorTaskRoutes: readonly RestRoute[] = [
  {
    method: 'GET',
    path: '/connectors/:connector/tasks',
    handle: async (request) => {
      const tasks = await request.herder.taskConfigs(param(request, 'connector'))
      return ok(tasks.map(({ id, properties }) => ({ id, config: properties })))
    },
  },
  {
    method: 'GET',
    path: '/connectors/:connector/tasks/:task/status',
    handle: (request) => ok(taskReportJson(request.herder.taskReport(taskOf(request)))),
  },
  {
    method: 'POST',
    path: '/connectors/:connector/tasks/:task/restart',
    handle: async (request) => {
      await request.herder.restartTask(taskOf(request))
      return NO_CONTENT
    },
  },
]

/** Throws a 404 `RequestError` if the task in the path is not a number. */
function taskOf(request: RestRequest): TaskId {
  const task = param(request, 'task')
  if (!/^[+-]?\d{1,10}$/.test(task)) throw new RequestError(404, 'HTTP 404 Not Found')
  return { connector: param(request, 'connector'), task: Number(task) }
}
