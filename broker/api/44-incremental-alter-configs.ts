// Versions: 0-1 (brokers validate broker configs and set logger levels, and forward the rest to the
//   active controller).
// Behaviour: sets, deletes, appends to and subtracts from topic, broker, client metrics and group
//   configs (KIP-339). Changes take effect when the metadata reaches each broker. Logger levels
//   (KIP-412) apply to this broker until it restarts.
// Added: v1 flexible.
// Not done: alter.config.policy.class.name; dynamic changes to thread pools (including
//   log.cleaner.threads), listeners and listener security are stored but have no effect; passwords
//   are stored unencrypted.
import {
  incrementalAlterConfigsApi,
  type IncrementalAlterConfigsRequest,
} from '../../src/wire/messages/44-incremental-alter-configs.ts'
import { brokerConfigDef } from '../config/config.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import { incrementalAlterConfigsRule } from './authorization/config-rules.ts'
import type { HandlerOf, NodeServices } from './request-context.ts'
import {
  alterResources,
  DONE,
  invalidConfig,
  invalidRequest,
  isForController,
  validateBrokerConfigs,
  validateBrokerName,
  validateConfigs,
  type ResourceResult,
} from './shared/config-preparation.ts'

const SET = 0
const DELETE = 1
const APPEND = 2
const SUBTRACT = 3

type Resource = IncrementalAlterConfigsRequest['resources'][number]
type Change = Resource['configs'][number]

export const incrementalAlterConfigsHandler: HandlerOf<typeof incrementalAlterConfigsApi> = {
  api: incrementalAlterConfigsApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker', 'controller'],
  authorization: incrementalAlterConfigsRule,
  handle(context, request, respond) {
    const { services } = context
    if (context.listener === 'controller') {
      services.controller.incrementalAlterConfigs(request, respond, context.isForwarded !== true)
      return
    }
    const preprocess = (resource: Resource) =>
      preprocessResource(services, resource, request.validateOnly)
    alterResources(incrementalAlterConfigsApi, context, request, preprocess, respond)
  },
}

function preprocessResource(
  services: NodeServices,
  resource: Resource,
  validateOnly: boolean,
): ResourceResult | null {
  const { resourceType, configs } = resource
  const needingValue = configs.filter(({ configOperation }) => configOperation !== DELETE)
  const problem = validateConfigs(configs, needingValue)
  if (problem !== null) return problem
  const unknownOperation = configs.find(
    ({ configOperation }) => configOperation < SET || configOperation > SUBTRACT,
  )
  if (unknownOperation !== undefined) {
    return invalidRequest(`Unknown operations type ${unknownOperation.configOperation}`)
  }
  if (resourceType === ResourceType.BROKER) return validateBrokerChanges(services, resource)
  if (resourceType === ResourceType.BROKER_LOGGER) {
    return alterLoggers(services, resource, validateOnly)
  }
  return isForController(services, resourceType)
    ? null
    : invalidRequest(`Unknown resource type ${resourceType}`)
}

/** Validates the resulting broker configuration, not only the changed keys. */
function validateBrokerChanges(
  services: NodeServices,
  { resourceName, configs }: Resource,
): ResourceResult | null {
  const resulting = new Map(services.image().configs.of(ResourceType.BROKER, resourceName))
  for (const { name, configOperation, value } of configs) {
    if (configOperation === SET) resulting.set(name, value ?? '')
    else if (configOperation === DELETE) resulting.delete(name)
    else if (brokerConfigDef.keys.get(name)?.type !== 'list') {
      const verb = configOperation === APPEND ? 'append' : 'subtract'
      return invalidConfig(`Config value ${verb} is not allowed for config key: ${name}`)
    } else if (configOperation === APPEND) resulting.set(name, value ?? '')
  }
  return validateBrokerConfigs(services, resourceName, resulting)
}

function alterLoggers(
  services: NodeServices,
  { resourceName, configs }: Resource,
  validateOnly: boolean,
): ResourceResult {
  const unexpected = (id: string): string =>
    `Unexpected node id. Expected ${services.nodeId}, but received ${id}`
  const wrongNode = validateBrokerName(services, resourceName, unexpected)
  if (wrongNode !== null) return wrongNode
  for (const change of configs) {
    const problem = validateLoggerChange(services, change)
    if (problem !== null) return problem
  }
  for (const { name, configOperation, value } of validateOnly ? [] : configs) {
    services.brokerLoggers.set(name, configOperation === DELETE ? null : value)
  }
  return DONE
}

function validateLoggerChange(
  { brokerLoggers }: NodeServices,
  { name, configOperation, value }: Change,
): ResourceResult | null {
  if (configOperation === SET) {
    const problem = brokerLoggers.validateLevel(name, value ?? '')
    return problem === null ? null : invalidConfig(problem)
  }
  if (configOperation === DELETE) {
    const unknown = brokerLoggers.validateName(name)
    if (unknown !== null) return invalidConfig(unknown)
    return brokerLoggers.isRoot(name)
      ? invalidRequest('Removing the log level of the root logger is not allowed')
      : null
  }
  const verb = configOperation === APPEND ? 'APPEND' : 'SUBTRACT'
  return invalidRequest(`${verb} operation is not allowed for the BROKER_LOGGER resource`)
}
