// The rules of the config APIs. Brokers, loggers and client metrics belong to the cluster.
import { CLUSTER_RESOURCE, type OperationName } from '../../../src/base/acl.ts'
import { errorMessage } from '../../../src/wire/error-codes.ts'
import { describeConfigsApi } from '../../../src/wire/messages/32-describe-configs.ts'
import { alterConfigsApi } from '../../../src/wire/messages/33-alter-configs.ts'
import { incrementalAlterConfigsApi } from '../../../src/wire/messages/44-incremental-alter-configs.ts'
import { ResourceType, type ConfigResource } from '../../metadata/configs-image.ts'
import type { RequestContext } from '../request-context.ts'
import { authorize, DENIED } from './access.ts'
import { perEntry } from './rules.ts'

function denyResource(context: RequestContext, operation: OperationName, resource: ConfigResource) {
  const { resourceType, resourceName } = resource
  const isTopic = resourceType === ResourceType.TOPIC
  const type = isTopic ? 'TOPIC' : resourceType === ResourceType.GROUP ? 'GROUP' : 'CLUSTER'
  const name = type === 'CLUSTER' ? CLUSTER_RESOURCE : resourceName
  if (authorize(context, operation, type, name)) return null
  const errorCode = DENIED[type]
  return { resourceType, resourceName, errorCode, errorMessage: errorMessage(errorCode) }
}

export const describeConfigsRule = perEntry(describeConfigsApi, {
  needs: 'DESCRIBE_CONFIGS on each topic or group, or on the cluster for other resources',
  from: 'resources',
  to: 'results',
  deny: (context, resource) => denyResource(context, 'DESCRIBE_CONFIGS', resource),
})

/** A broker changes its own loggers, and forwards every other resource to the controller. */
const alteration = {
  needs: 'ALTER_CONFIGS on each topic or group, or on the cluster for other resources',
  from: 'resources',
  to: 'responses',
  order: 'in-place',
  deny: (context: RequestContext, resource: ConfigResource) =>
    context.listener === 'controller' || resource.resourceType === ResourceType.BROKER_LOGGER
      ? denyResource(context, 'ALTER_CONFIGS', resource)
      : null,
} as const

export const alterConfigsRule = perEntry(alterConfigsApi, alteration)
export const incrementalAlterConfigsRule = perEntry(incrementalAlterConfigsApi, alteration)
