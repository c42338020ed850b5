import type { WorkerConfig } from '../../config/worker-config.ts'
import { RequestError } from '../../api/errors.ts'
import { ACCEPTED, ok, param, type RestRoute } from '../rest-route.ts'

/** The topics that a connector has used (KIP-558). */
export function connectorTopicRoutes({ config }: WorkerConfig): readonly RestRoute[] {
  const isTracked = config.boolean('topic.tracking.enable')
  const mayReset = config.boolean('topic.tracking.allow.reset')
  return [
    {
      method: 'GET',
      path: '/connectors/:connector/topics',
      handle: (request) => {
        if (!isTracked) throw new RequestError(403, 'Topic tracking is disabled.')
        const name = param(request, 'connector')
        return ok({ [name]: { topics: request.herder.topics(name) } })
      },
    },
    {
      method: 'PUT',
      path: '/connectors/:connector/topics/reset',
      handle: (request) => {
        if (!isTracked) throw new RequestError(403, 'Topic tracking is disabled.')
        if (!mayReset) throw new RequestError(403, 'Topic tracking reset is disabled.')
        request.herder.resetTopics(param(request, 'connector'))
        return ACCEPTED
      },
    },
  ]
}
