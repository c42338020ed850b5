import { ConfigError } from '../../base/errors.ts'
import {
  describeConfigsApi,
  type DescribeConfigsRequest,
  type DescribeConfigsResponse,
} from '../../wire/messages/32-describe-configs.ts'
import {
  incrementalAlterConfigsApi,
  type IncrementalAlterConfigsRequest,
} from '../../wire/messages/44-incremental-alter-configs.ts'
import { listConfigResourcesApi } from '../../wire/messages/74-list-config-resources.ts'
import { AdminOperations, type AdminTarget } from './admin-channel.ts'
import { firstError, retryOnlyNotController } from '../kafka-error.ts'

const FIRST_VERSION_WITH_SYNONYMS = 1
const FIRST_VERSION_WITH_TYPES = 1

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

/** A `ConfigResource` whose type may be a name, such as `TOPIC`. */
export interface NamedConfigResource extends Omit<ConfigResource, 'type'> {
  readonly type: number | keyof typeof ConfigResourceType
}

/** A `ConfigAlteration` whose operation may be a name, such as `SET`. */
export interface NamedConfigAlteration extends Omit<ConfigAlteration, 'operation'> {
  readonly operation: number | keyof typeof AlterOperation
}

/** Describes and alters the configs of one topic, broker or other resource. */
export class AdminConfigs extends AdminOperations {
  async describe(given: NamedConfigResource): Promise<readonly ConfigEntry[]> {
    const resource = { ...given, type: codeOf(given.type, ConfigResourceType) }
    const { body } = await this.channel.request({
      what: `describe the configuration of ${resource.name}`,
      to: configTargetOf(resource, 'any'),
      api: describeConfigsApi,
      body: () => ({ resources: [describeRequestOf(resource)] }),
      check: (response) => firstError(response.results),
    })
    return (body.results[0]?.configs ?? []).map(configEntryOf)
  }

  async alter(
    given: NamedConfigResource,
    changes: readonly NamedConfigAlteration[],
  ): Promise<void> {
    const resource = { ...given, type: codeOf(given.type, ConfigResourceType) }
    const alterations = changes.map((each) => ({
      ...each,
      operation: codeOf(each.operation, AlterOperation),
    }))

    await this.channel.request({
      what: `alter the configuration of ${resource.name}`,
      to: configTargetOf(resource, 'any'),
      api: incrementalAlterConfigsApi,
      body: () => ({ resources: [alterRequestOf(resource, alterations)] }),
      check: (response) => firstError(response.responses),
    })
  }
}

/** One source of a config's value, such as a topic override or the broker default. */
export interface ConfigSynonym {
  readonly name: string
  readonly value: string | null
  readonly source: number
}

export interface DescribedConfig extends ConfigEntry {
  /** In order of precedence. Empty unless `includeSynonyms` was set. */
  readonly synonyms: readonly ConfigSynonym[]
}

export interface ResourceAlteration {
  readonly resource: ConfigResource
  readonly alterations: readonly ConfigAlteration[]
}

/**
 * Config operations with synonyms and batching. As in Kafka's command-line tools, an error for a
 * resource is not retried, except NOT_CONTROLLER when altering.
 */
export class AdminConfigResources extends AdminOperations {
  async describe(
    resource: ConfigResource,
    options: { readonly includeSynonyms?: boolean } = {},
  ): Promise<readonly DescribedConfig[]> {
    const includeSynonyms = options.includeSynonyms ?? false
    const { body } = await this.channel.request({
      what: `describe the configuration of ${resource.name}`,
      to: configTargetOf(resource, 'any'),
      api: describeConfigsApi,
      ...(includeSynonyms ? { limits: { min: FIRST_VERSION_WITH_SYNONYMS } } : {}),
      body: () => ({
        resources: [describeRequestOf(resource)],
        ...(includeSynonyms ? { includeSynonyms: true } : {}),
      }),
    })
    const error = firstError(body.results)
    if (error !== null) throw error
    return (body.results[0]?.configs ?? []).map((config) => ({
      ...configEntryOf(config),
      synonyms: config.synonyms.map(({ name, value, source }) => ({ name, value, source })),
    }))
  }

  /** Rejects with the first error. The other resources are still altered. */
  async alter(resources: readonly ResourceAlteration[]): Promise<void> {
    let failure: Error | null = null
    // A broker's own configs go to that broker. All others share one request to the controller.
    const byTarget = Map.groupBy(resources, (each) => configTargetOf(each.resource, 'controller'))
    for (const [target, group] of byTarget) {
      const { body } = await this.channel.request({
        what: `alter the configuration of ${group.map((each) => each.resource.name).join(', ')}`,
        to: target,
        api: incrementalAlterConfigsApi,
        body: () => ({
          resources: group.map(({ resource, alterations }) =>
            alterRequestOf(resource, alterations),
          ),
        }),
        check: (response) => retryOnlyNotController(response.responses),
      })
      failure ??= firstError(body.responses)
    }
    if (failure !== null) throw failure
  }

  /**
   * Lists the resources of a `ConfigResourceType`. Brokers that only support ListConfigResources v0
   * can list only client metrics subscriptions.
   */
  async list(type: number): Promise<readonly string[]> {
    const supportsV0 = type === ConfigResourceType.CLIENT_METRICS
    const { body } = await this.channel.request({
      what: 'list config resources',
      to: 'any',
      api: listConfigResourcesApi,
      ...(supportsV0 ? {} : { limits: { min: FIRST_VERSION_WITH_TYPES } }),
      body: (version) => (version >= FIRST_VERSION_WITH_TYPES ? { resourceTypes: [type] } : {}),
      check: (response) => firstError([response]),
    })
    return body.configResources
      .filter(({ resourceType }) => resourceType === type)
      .map(({ resourceName }) => resourceName)
  }
}

function codeOf<Name extends string>(
  given: number | NoInfer<Name>,
  codes: Readonly<Record<Name, number>>,
): number {
  if (typeof given !== 'string') return given
  if (Object.hasOwn(codes, given)) return codes[given]
  throw new ConfigError(
    `expected a number or one of ${Object.keys(codes).join(', ')}, not "${given}"`,
  )
}

/** Only a broker itself can describe or alter its own configs and loggers. */
function configTargetOf({ type, name }: ConfigResource, fallback: AdminTarget): AdminTarget {
  const isBrokerResource =
    type === ConfigResourceType.BROKER || type === ConfigResourceType.BROKER_LOGGER
  return isBrokerResource && name !== '' ? Number(name) : fallback
}

function describeRequestOf({
  type,
  name,
}: ConfigResource): DescribeConfigsRequest['resources'][number] {
  return { resourceType: type, resourceName: name, configurationKeys: null }
}

function alterRequestOf(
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

function configEntryOf(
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
