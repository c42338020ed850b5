import {
  describeConfigsApi,
  type DescribeConfigsResponse,
} from '../../wire/messages/32-describe-configs.ts'
import {
  incrementalAlterConfigsApi,
  type IncrementalAlterConfigsRequest,
} from '../../wire/messages/44-incremental-alter-configs.ts'
import type { AdminChannel, AdminTarget } from './admin-channel.ts'
import { firstError } from '../kafka-error.ts'

export const ConfigResourceType = {
  TOPIC: 2,
  BROKER: 4,
  BROKER_LOGGER: 8,
  CLIENT_METRICS: 16,
  GROUP: 32,
} as const

export interface ConfigResource {
  readonly type: number
  /** The resource name. For a broker it is the ID, or '' for the cluster-wide defaults. */
  readonly name: string
}

export interface ConfigEntry {
  readonly name: string
  /** Null if the config is sensitive or unset. */
  readonly value: string | null
  readonly isReadOnly: boolean
  readonly isSensitive: boolean
  /** The source, such as 1 (topic), 2 (dynamic broker), 4 (static broker) or 5 (default). */
  readonly source: number
}

export const AlterOperation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const

export interface ConfigAlteration {
  readonly name: string
  readonly operation: number
  readonly value: string | null
}

/** Describes and alters the configs of one topic, broker or other resource. */
export class AdminConfigs {
  readonly #channel: AdminChannel

  constructor(channel: AdminChannel) {
    this.#channel = channel
  }

  async describe(resource: ConfigResource): Promise<readonly ConfigEntry[]> {
    const { body } = await this.#channel.request({
      what: `describe the configuration of ${resource.name}`,
      to: configTargetOf(resource, 'any'),
      api: describeConfigsApi,
      body: () => ({ resources: [describeRequestOf(resource)] }),
      check: (response) => firstError(response.results),
    })
    return (body.results[0]?.configs ?? []).map(configEntryOf)
  }

  async alter(resource: ConfigResource, alterations: readonly ConfigAlteration[]): Promise<void> {
    await this.#channel.request({
      what: `alter the configuration of ${resource.name}`,
      to: configTargetOf(resource, 'any'),
      api: incrementalAlterConfigsApi,
      body: () => ({ resources: [alterRequestOf(resource, alterations)] }),
      check: (response) => firstError(response.responses),
    })
  }
}

/** Only a broker itself can describe or alter its own configs and loggers. */
export function configTargetOf({ type, name }: ConfigResource, fallback: AdminTarget): AdminTarget {
  const isBrokerResource =
    type === ConfigResourceType.BROKER || type === ConfigResourceType.BROKER_LOGGER
  return isBrokerResource && name !== '' ? Number(name) : fallback
}

export function describeRequestOf({ type, name }: ConfigResource): {
  readonly resourceType: number
  readonly resourceName: string
  readonly configurationKeys: null
} {
  return { resourceType: type, resourceName: name, configurationKeys: null }
}

export function alterRequestOf(
  { type, name }: ConfigResource,
  alterations: readonly ConfigAlteration[],
): IncrementalAlterConfigsRequest['resources'][number] {
  return {
    resourceType: type,
    resourceName: name,
    configs: alterations.map(({ name, operation, value }) => ({
      name,
      configOperation: operation,
      value,
    })),
  }
}

export function configEntryOf(
  config: DescribeConfigsResponse['results'][number]['configs'][number],
): ConfigEntry {
  return {
    name: config.name,
    value: config.value,
    isReadOnly: config.readOnly,
    isSensitive: config.isSensitive,
    source: config.configSource,
  }
}
