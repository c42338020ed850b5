// The rules of the config APIs. Brokers, loggers and client metrics belong to the cluster.
import { CLUSTER_RESOURCE, type OperationName } from '../../../src/base/acl.ts'
import { errorMessage } from '../../../src/wire/error-codes.ts'
import { ResourceType, type ConfigResource } from '../../metadata/configs-image.ts'
import type { RequestContext } from '../request-context.ts'
import { authorize, DENIED } from './access.ts'
import { depending, IN_HANDLER, perEntry } from './rules.ts'

function denyResource(context: RequestContext, operation: OperationName, resource: ConfigResource) {
  const { resourceType, resourceName } = resource
  const isTopic = resourceType === ResourceType.TOPIC
  const type = isTopic ? 'TOPIC' : resourceType === ResourceType.GROUP ? 'GROUP' : 'CLUSTER'
  const name = type === 'CLUSTER' ? CLUSTER_RESOURCE : resourceName
  if (authorize(context, operation, type, name)) return null
  const errorCode = DENIED[type]
  return { resourceType, resourceName, errorCode, errorMessage: errorMessage(errorCode) }
}

const KNOWN_TYPES: ReadonlySet<number> = new Set(Object.values(ResourceType))

const eachDescribed = perEntry('DescribeConfigs', {
  needs: 'DESCRIBE_CONFIGS on each topic or group, or on the cluster for other resources',
  from: 'resources',
  to: 'results',
  deny: (context, resource) => denyResource(context, 'DESCRIBE_CONFIGS', resource),
})

/** If one resource has an unknown type, the handler rejects all of them. */
export const describeConfigsRule: typeof eachDescribed = depending(
  eachDescribed.needs,
  ({ services }, { resources }) =>
    resources.every(({ resourceType }) => services.release.hasConfigResource(resourceType))
      ? eachDescribed
      : IN_HANDLER,
)

const alteration = {
  needs: 'ALTER_CONFIGS on each topic or group, or on the cluster for other resources',
  from: 'resources',
  to: 'responses',
  order: 'in-place',
} as const

/** Brokers forward these resources. The controller rejects an unknown type for every client. */
function denyForwarded(context: RequestContext, resource: ConfigResource) {
  const isBrokerConfig =
    context.listener === 'broker' && resource.resourceType === ResourceType.BROKER
  if (isBrokerConfig && context.services.release.rules.authorizesBrokerConfigsFirst) {
    const denial = denyResource(context, 'ALTER_CONFIGS', resource)
    return denial === null ? null : { ...denial, errorMessage: null }
  }

  const isChecked = context.listener === 'controller' && KNOWN_TYPES.has(resource.resourceType)
  return isChecked ? denyResource(context, 'ALTER_CONFIGS', resource) : null
}

/** AlterConfigs rejects loggers for every client. */
export const alterConfigsRule = perEntry('AlterConfigs', {
  ...alteration,
  deny: (context, resource) => (isLogger(resource) ? null : denyForwarded(context, resource)),
})

/** Each node changes its own loggers. A controller requires CLUSTER_ACTION for that. */
export const incrementalAlterConfigsRule = perEntry('IncrementalAlterConfigs', {
  ...alteration,
  deny: (context, resource) => {
    if (!isLogger(resource)) return denyForwarded(context, resource)
    const isBroker = context.listener === 'broker'
    const denial = denyResource(context, isBroker ? 'ALTER_CONFIGS' : 'CLUSTER_ACTION', resource)
    return denial !== null && isBroker ? { ...denial, errorMessage: null } : denial
  },
})

function isLogger({ resourceType }: ConfigResource): boolean {
  return resourceType === ResourceType.BROKER_LOGGER
}
