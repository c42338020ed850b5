import { ConfigError } from '../../base/errors.ts'
import {
  describeConfigsApi,
  type DescribeConfigsRequest,
  type DescribeConfigsResponse,
} from '../../wire/messages/32-describe-configs.ts'
import { alterConfigsApi, type AlterConfigsRequest } from '../../wire/messages/33-alter-configs.ts'
import {
  incrementalAlterConfigsApi,
  type IncrementalAlterConfigsRequest,
} from '../../wire/messages/44-incremental-alter-configs.ts'
import { listConfigResourcesApi } from '../../wire/messages/74-list-config-resources.ts'
import { AdminOperations, type AdminChannel, type AdminTarget } from './admin-channel.ts'
import {
  firstError,
  isUnsupportedVersion,
  retryOnlyNotController,
  type ErrorResult,
} from '../kafka-error.ts'

const FIRST_VERSION_WITH_SYNONYMS = 1
const FIRST_VERSION_WITH_TYPES = 1
/** Indexed by the config source in a DescribeConfigs response. */
export const CONFIG_SOURCES = [
  'UNKNOWN',
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
  'STATIC_BROKER_CONFIG',
  'DEFAULT_CONFIG',
  'DYNAMIC_BROKER_LOGGER_CONFIG',
  'DYNAMIC_CLIENT_METRICS_CONFIG',
  'DYNAMIC_GROUP_CONFIG',
] as const

const ConfigSource = { TOPIC: 1, STATIC_BROKER: 4, DEFAULT: 5 } as const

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
  /** Returns every config of a resource, with its value and source. */
  async describe(given: NamedConfigResource): Promise<readonly ConfigEntry[]> {
    const resource = { ...given, type: codeOf(given.type, ConfigResourceType) }
    const { body } = await this.channel.request({
      what: `describe the configuration of ${resource.name}`,
      to: configTargetOf(resource, 'any'),
      api: describeConfigsApi,
      body: () => ({ resources: [describeRequestOf(resource)] }),
      check: (response) => firstError(response.results),
    })
    return (body.results[0]?.configs ?? []).map((config) => configEntryOf(resource, config))
  }

  /** Applies these changes to the configs of a resource, and leaves its other configs unchanged. */
  async alter(
    given: NamedConfigResource,
    changes: readonly NamedConfigAlteration[],
  ): Promise<void> {
    const resource = { ...given, type: codeOf(given.type, ConfigResourceType) }
    const alterations = changes.map((each) => ({
      ...each,
      operation: codeOf(each.operation, AlterOperation),
    }))

    const target = alterTargetOf(this.channel, resource, 'any')
    await alterResources(this.channel, target, [{ resource, alterations }], firstError)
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

interface ResourceAlteration {
  readonly resource: ConfigResource
  readonly alterations: readonly ConfigAlteration[]
}

/**
 * Config operations with synonyms and batching. As in Kafka's command-line tools, an error for a
 * resource is not retried, except NOT_CONTROLLER when altering.
 */
export class AdminConfigResources extends AdminOperations {
  /** Returns every config of a resource. `includeSynonyms` adds the values that each overrides. */
  async describe(
    resource: ConfigResource,
    options: { readonly includeSynonyms?: boolean } = {},
  ): Promise<readonly DescribedConfig[]> {
    const includeSynonyms = options.includeSynonyms ?? false
    const { body } = await this.channel.request({
      what: `describe the configuration of ${resource.name}`,
      to: configTargetOf(resource, 'any'),
      api: describeConfigsApi,
      body: (version) => ({
        resources: [describeRequestOf(resource)],
        includeSynonyms: includeSynonyms && version >= FIRST_VERSION_WITH_SYNONYMS,
      }),
    })
    const error = firstError(body.results)
    if (error !== null) throw error
    return (body.results[0]?.configs ?? []).map((config) => ({
      ...configEntryOf(resource, config),
      synonyms: config.synonyms.map(({ name, value, source }) => ({ name, value, source })),
    }))
  }

  /** Rejects with the first error. The other resources are still altered. */
  async alter(resources: readonly ResourceAlteration[]): Promise<void> {
    let failure: Error | null = null
    // A broker's own configs go to that broker. All others share one request to the controller.
    const byTarget = Map.groupBy(resources, ({ resource }) =>
      alterTargetOf(this.channel, resource, 'controller'),
    )
    for (const [target, group] of byTarget) {
      const results = await alterResources(this.channel, target, group, retryOnlyNotController)
      failure ??= firstError(results)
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

/**
 * Before Kafka 2.3, AlterConfigs replaces all overrides of a resource, so this reads them first.
 * That is safe only for topics, because a broker does not return its sensitive values.
 */
async function alterResources(
  channel: AdminChannel,
  to: AdminTarget,
  changes: readonly ResourceAlteration[],
  check: (results: readonly ErrorResult[]) => Error | null,
): Promise<readonly ErrorResult[]> {
  const common = {
    what: `alter the configuration of ${changes.map(({ resource }) => resource.name).join(', ')}`,
    to,
    check: ({ responses }: { readonly responses: readonly ErrorResult[] }) => check(responses),
  }

  try {
    const resources = changes.map(alterRequestOf)
    const call = { api: incrementalAlterConfigsApi, body: () => ({ resources }) }
    return (await channel.request({ ...common, ...call })).body.responses
  } catch (error) {
    if (!isUnsupportedVersion(error) || !changes.every(isReplaceable)) throw error
  }

  const resources = await Promise.all(changes.map((each) => replaceRequestOf(channel, each)))
  const call = { api: alterConfigsApi, body: () => ({ resources }) }
  return (await channel.request({ ...common, ...call })).body.responses
}

function isReplaceable({ resource, alterations }: ResourceAlteration): boolean {
  const { SET, DELETE } = AlterOperation
  return (
    resource.type === ConfigResourceType.TOPIC &&
    alterations.every(({ operation }) => operation === SET || operation === DELETE)
  )
}

async function replaceRequestOf(
  channel: AdminChannel,
  { resource, alterations }: ResourceAlteration,
): Promise<AlterConfigsRequest['resources'][number]> {
  const current = await new AdminConfigResources(channel).describe(resource)
  const altered = new Set(alterations.map(({ name }) => name))
  const configs = [
    ...current.filter(({ name, source }) => source === ConfigSource.TOPIC && !altered.has(name)),
    ...alterations.filter(({ operation }) => operation === AlterOperation.SET),
  ]
  return { resourceType: resource.type, resourceName: resource.name, configs }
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

/** The active controller can alter a broker's configs, even while that broker is down (KIP-919). */
function alterTargetOf(
  { usesControllers }: AdminChannel,
  resource: ConfigResource,
  fallback: AdminTarget,
): AdminTarget {
  const isStored = resource.type !== ConfigResourceType.BROKER_LOGGER
  return usesControllers && isStored ? 'controller' : configTargetOf(resource, fallback)
}

function describeRequestOf({
  type,
  name,
}: ConfigResource): DescribeConfigsRequest['resources'][number] {
  return { resourceType: type, resourceName: name, configurationKeys: null }
}

function alterRequestOf({
  resource: { type, name },
  alterations,
}: ResourceAlteration): IncrementalAlterConfigsRequest['resources'][number] {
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
  { type }: ConfigResource,
  config: DescribeConfigsResponse['results'][number]['configs'][number],
): ConfigEntry {
  // DescribeConfigs v0 says only whether a value is the default.
  const ownSource =
    type === ConfigResourceType.TOPIC ? ConfigSource.TOPIC : ConfigSource.STATIC_BROKER
  const impliedSource = config.isDefault === true ? ConfigSource.DEFAULT : ownSource

  return {
    name: config.name,
    value: config.value,
    isReadOnly: config.readOnly,
    isSensitive: config.isSensitive,
    source: config.configSource < 0 ? impliedSource : config.configSource,
  }
}
