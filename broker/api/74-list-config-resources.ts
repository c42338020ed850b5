// Versions: 0-1.
// Behaviour: v0 lists client metrics subscriptions. v1 lists resources by type: groups and client
//   metrics that have configs, live brokers and their loggers, and all topics.
// Added: v1 resource types (KIP-1142); an unknown type gets UNSUPPORTED_VERSION.
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { listConfigResourcesApi } from '../../src/wire/messages/74-list-config-resources.ts'
import { endpointNamed } from '../metadata/cluster-image.ts'
import { ResourceType, type ConfigResource } from '../metadata/configs-image.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf, RequestContext } from './request-context.ts'

/** Kafka's order. */
const TYPES: readonly number[] = [
  ResourceType.GROUP,
  ResourceType.CLIENT_METRICS,
  ResourceType.BROKER_LOGGER,
  ResourceType.BROKER,
  ResourceType.TOPIC,
]

export const listConfigResourcesHandler: HandlerOf<typeof listConfigResourcesApi> = {
  api: listConfigResourcesApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker'],
  authorization: onCluster('DESCRIBE_CONFIGS'),
  handle(context, request, respond) {
    const requested =
      context.apiVersion === 0 ? [ResourceType.CLIENT_METRICS] : request.resourceTypes
    if (requested.some((type) => !TYPES.includes(type))) {
      respond({ errorCode: ErrorCode.UNSUPPORTED_VERSION })
      return
    }
    const types = requested.length === 0 ? TYPES : TYPES.filter((type) => requested.includes(type))
    respond({
      errorCode: ErrorCode.NONE,
      configResources: types.flatMap((resourceType) =>
        namesOf(context, resourceType).map((resourceName) =>
          context.apiVersion === 0 ? { resourceName } : { resourceName, resourceType },
        ),
      ),
    })
  },
}

function namesOf(context: RequestContext, resourceType: number): readonly string[] {
  const image = context.services.image()
  if (resourceType === ResourceType.TOPIC) return [...image.topicsByName.keys()]
  if (resourceType === ResourceType.BROKER || resourceType === ResourceType.BROKER_LOGGER) {
    return [...image.brokers.values()]
      .filter(
        ({ isFenced, listeners }) =>
          !isFenced && endpointNamed(listeners, context.listenerName) !== undefined,
      )
      .map(({ id }) => id)
      .sort((a, b) => a - b)
      .map(String)
  }
  const configured = (resource: ConfigResource): boolean => resource.resourceType === resourceType
  return [...image.configs.resources()].filter(configured).map(({ resourceName }) => resourceName)
}
