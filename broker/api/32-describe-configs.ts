// Versions: 1-4.
// Behaviour: returns the value, source and read-only flag of topic, broker, broker logger, client
//   metrics and group configs. A value comes from the resource's override, the dynamic broker
//   config, the dynamic cluster default, the static broker config or the default, in that order.
// Added: v1 sources and synonyms; v3 types and documentation.
// Not done: nothing.
import { ErrorCode, errorMessage } from '../../src/wire/error-codes.ts'
import {
  describeConfigsApi,
  type DescribeConfigsRequest,
  type DescribeConfigsResponse,
} from '../../src/wire/messages/32-describe-configs.ts'
import type { Input } from '../../src/wire/schema.ts'
import {
  ConfigSource,
  describeBroker,
  describeClientMetrics,
  describeClusterDefault,
  describeGroup,
  describeLogger,
  describeTopic,
  normalizeValue,
  type DescribedConfig,
} from '../config/config-description.ts'
import { findDocumentation } from '../config/config-documentation.ts'
import { validateTopicName } from '../metadata/topic-name.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import { describeConfigsRule } from './authorization/config-rules.ts'
import type { HandlerOf, NodeServices } from './request-context.ts'
import { invalidRequest, type ResourceResult } from './shared/config-preparation.ts'

type Result = NonNullable<Input<DescribeConfigsResponse>['results']>[number]
type Resource = DescribeConfigsRequest['resources'][number]

export const describeConfigsHandler: HandlerOf<typeof describeConfigsApi> = {
  api: describeConfigsApi,
  minVersion: 1,
  maxVersion: 4,
  listeners: ['broker', 'controller'],
  authorization: describeConfigsRule,
  handle({ services, apiVersion }, request, respond) {
    const { resources } = request
    // An unknown resource type fails every resource in the request.
    const hasKnownTypes = resources.every(({ resourceType }) =>
      services.release.hasConfigResource(resourceType),
    )
    const marksDefaults = apiVersion === 0 && !services.release.rules.omitsIsDefault
    const noMessage = services.release.rules.hasEmptyConfigMessages ? '' : null

    respond({
      results: resources.map((resource) => {
        const { resourceType, resourceName } = resource
        const described = hasKnownTypes
          ? describe(services, resource)
          : invalidRequest(errorMessage(ErrorCode.INVALID_REQUEST) ?? '')
        if ('errorCode' in described) return { resourceType, resourceName, ...described }
        const configs = selectConfigs(
          marksDefaults ? markDefaults(described, resource) : described,
          resource,
          request,
        )
        return { resourceType, resourceName, errorMessage: noMessage, configs }
      }),
    })
  },
}

function describe(
  services: NodeServices,
  { resourceType, resourceName: name }: Resource,
): readonly DescribedConfig[] | ResourceResult {
  const { configs } = services.image()
  switch (resourceType) {
    case ResourceType.TOPIC:
      return describeTopicOf(services, name)
    case ResourceType.BROKER:
      return describeBrokerOf(services, name)
    case ResourceType.BROKER_LOGGER:
      return describeLoggersOf(services, name)
    case ResourceType.CLIENT_METRICS:
      return name === ''
        ? invalidRequest('Client metrics subscription name must not be empty')
        : describeClientMetrics(configs.of(resourceType, name)).filter(
            (config) =>
              services.release.rules.describesClientMetricsDefaults ||
              configs.of(resourceType, name).has(config.name),
          )
    default:
      return name === ''
        ? invalidRequest('Group name must not be empty')
        : describeGroup(configs.of(resourceType, name), services.brokerConfigs)
  }
}

/** For a topic, any value that comes from the broker counts as a default. */
function markDefaults(
  configs: readonly DescribedConfig[],
  { resourceType }: Resource,
): readonly DescribedConfig[] {
  const isDefault = (source: number): boolean =>
    resourceType === ResourceType.TOPIC
      ? source !== ConfigSource.TOPIC
      : source === ConfigSource.DEFAULT
  return configs.map((config) => ({ ...config, isDefault: isDefault(config.configSource) }))
}

function describeTopicOf(
  { image, brokerConfigs, release }: NodeServices,
  name: string,
): readonly DescribedConfig[] | ResourceResult {
  const problem = validateTopicName(name)
  if (problem !== null) {
    return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, errorMessage: problem }
  }
  if (!image().topicsByName.has(name)) {
    const message = release.rules.hasEmptyConfigMessages ? '' : null
    return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: message }
  }
  return describeTopic(image().topicConfig(name), brokerConfigs)
}

function describeBrokerOf(
  { brokerConfigs, nodeId }: NodeServices,
  name: string,
): readonly DescribedConfig[] | ResourceResult {
  if (name === '') return describeClusterDefault(brokerConfigs)
  const expected = `${nodeId} or empty string,`
  return validateBrokerId(name, nodeId, expected) ?? describeBroker(brokerConfigs)
}

function describeLoggersOf(
  { brokerLoggers, nodeId }: NodeServices,
  name: string,
): readonly DescribedConfig[] | ResourceResult {
  if (name === '') return invalidRequest('Broker id must not be empty')
  return (
    validateBrokerId(name, nodeId, String(nodeId)) ??
    [...brokerLoggers.levels].map(([logger, level]) => describeLogger(logger, level))
  )
}

function validateBrokerId(name: string, nodeId: number, expected: string): ResourceResult | null {
  if (!/^[+-]?\d+$/.test(name))
    return invalidRequest(`Broker id must be an integer, but it is: ${name}`)
  if (Number(name) === nodeId) return null
  return invalidRequest(`Unexpected broker id, expected ${expected} but received ${name}`)
}

function selectConfigs(
  configs: readonly DescribedConfig[],
  resource: Resource,
  { includeSynonyms, includeDocumentation }: DescribeConfigsRequest,
): NonNullable<Result['configs']>[number][] {
  const { configurationKeys: keys, resourceType, resourceName } = resource
  const documentationOf = (name: string): string | null => {
    if (resourceType === ResourceType.BROKER_LOGGER) return ''
    return includeDocumentation ? findDocumentation(resourceType, name) : null
  }
  // Kafka returns cluster-wide defaults exactly as they were set.
  const isClusterDefault = resourceType === ResourceType.BROKER && resourceName === ''
  return configs
    .filter(({ name }) => keys === null || keys.length === 0 || keys.includes(name))
    .map((config) => (isClusterDefault ? config : normalizeValue(config)))
    .map((config) => ({
      ...config,
      synonyms: includeSynonyms ? config.synonyms : [],
      documentation: documentationOf(config.name),
    }))
}
