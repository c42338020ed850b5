// Versions: 0-2 (brokers validate broker configs, then forward it to the active controller).
// Behaviour: replaces all configs of a topic, broker, client metrics subscription or group
//   (KIP-133, superseded by KIP-339). A duplicate resource gets INVALID_REQUEST, whereas Kafka
//   sends no response.
// Added: v2 flexible.
// Not done: alter.config.policy.class.name; some dynamic broker configs have no effect
//   (see IncrementalAlterConfigs).
import {
  alterConfigsApi,
  type AlterConfigsRequest,
} from '../../src/wire/messages/33-alter-configs.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import { alterConfigsRule } from './authorization/config-rules.ts'
import type { HandlerOf, NodeServices } from './request-context.ts'
import {
  alterResources,
  invalidRequest,
  isForController,
  validateBrokerConfigs,
  validateConfigs,
  type ResourceResult,
} from './shared/config-preparation.ts'

type Resource = AlterConfigsRequest['resources'][number]

export const alterConfigsHandler: HandlerOf<typeof alterConfigsApi> = {
  api: alterConfigsApi,
  minVersion: 0,
  maxVersion: 2,
  listeners: ['broker', 'controller'],
  authorization: alterConfigsRule,
  handle(context, request, respond) {
    const { services } = context
    if (context.listener === 'controller') {
      services.controller.alterConfigs(request, respond, context.isForwarded !== true)
      return
    }
    const preprocess = (resource: Resource) => validateResource(services, resource)
    alterResources(alterConfigsApi, context, request, preprocess, respond)
  },
}

function validateResource(services: NodeServices, resource: Resource): ResourceResult | null {
  const { resourceType, resourceName, configs } = resource
  if (!isForController(services, resourceType) && resourceType !== ResourceType.BROKER) {
    return invalidRequest(`Unknown resource type ${resourceType}`)
  }
  const problem = validateConfigs(configs, configs)
  if (problem !== null || resourceType !== ResourceType.BROKER) return problem
  const values = new Map(configs.map(({ name, value }) => [name, value ?? '']))
  return validateBrokerConfigs(services, resourceName, values)
}
