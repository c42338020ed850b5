import { describeConfigsApi } from '../../wire/messages/32-describe-configs.ts'
import { incrementalAlterConfigsApi } from '../../wire/messages/44-incremental-alter-configs.ts'
import { listConfigResourcesApi } from '../../wire/messages/74-list-config-resources.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import type { AdminChannel } from './admin-channel.ts'
import {
  alterRequestOf,
  configEntryOf,
  ConfigResourceType,
  configTargetOf,
  describeRequestOf,
  type ConfigAlteration,
  type ConfigEntry,
  type ConfigResource,
} from './admin-configs.ts'
import { firstError, KafkaError } from '../kafka-error.ts'

const FIRST_VERSION_WITH_SYNONYMS = 1
const FIRST_VERSION_WITH_TYPES = 1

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
export class AdminConfigResources {
  readonly #channel: AdminChannel

  constructor(channel: AdminChannel) {
    this.#channel = channel
  }

  async describe(
    resource: ConfigResource,
    options: { readonly includeSynonyms?: boolean } = {},
  ): Promise<readonly DescribedConfig[]> {
    const includeSynonyms = options.includeSynonyms ?? false
    const { body } = await this.#channel.request({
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
    const errors: KafkaError[] = []
    // A broker's own configs go to that broker. All others share one request to the controller.
    const byTarget = Map.groupBy(resources, (each) => configTargetOf(each.resource, 'controller'))
    for (const [target, group] of byTarget) {
      const { body } = await this.#channel.request({
        what: `alter the configuration of ${group.map((each) => each.resource.name).join(', ')}`,
        to: target,
        api: incrementalAlterConfigsApi,
        body: () => ({
          resources: group.map(({ resource, alterations }) =>
            alterRequestOf(resource, alterations),
          ),
        }),
        check: (response) =>
          response.responses.some(({ errorCode }) => errorCode === ErrorCode.NOT_CONTROLLER)
            ? new KafkaError(ErrorCode.NOT_CONTROLLER)
            : null,
      })
      const error = firstError(body.responses)
      if (error !== null) errors.push(error)
    }
    if (errors[0] !== undefined) throw errors[0]
  }

  /**
   * Lists the resources of a `ConfigResourceType`. Brokers that only support ListConfigResources v0
   * can list only client metrics subscriptions.
   */
  async list(type: number): Promise<readonly string[]> {
    const supportsV0 = type === ConfigResourceType.CLIENT_METRICS
    const { body } = await this.#channel.request({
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
