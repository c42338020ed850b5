import {
  AlterOperation,
  ConfigResourceType,
  isUnsupportedVersion,
  type DescribedConfig,
} from '../../../src/client/index.ts'
import type { ClusterClients } from '../cluster-clients.ts'
import { nameFilter, type NameFilter } from '../flow.ts'
import type { MirrorSession } from '../session.ts'
import type { MirrorSourceValues } from '../settings.ts'

/** The codes of Kafka's `ConfigSource`. */
const TOPIC_CONFIG = 1
const STATIC_BROKER_CONFIG = 4
const DEFAULT_CONFIG = 5

type ConfigEntry = Omit<DescribedConfig, 'synonyms'>

/** Copies the configs of source topics to their remote topics. */
export class TopicConfigs {
  readonly #session: MirrorSession
  readonly #isCopied: NameFilter
  readonly #copiesDefaults: boolean

  constructor(session: MirrorSession, values: MirrorSourceValues) {
    this.#session = session
    this.#isCopied = nameFilter(['.*'], values['config.properties.exclude'])
    this.#copiesDefaults = values['use.defaults.from'].toLowerCase() === 'source'
  }

  /** The configs that a new remote topic is created with. */
  async initial(topic: string): Promise<Readonly<Record<string, string>>> {
    const wanted = await this.#wanted(topic).catch((error: unknown) => {
      if (!isUnsupportedVersion((error as Error).cause)) throw error
      this.#session.warn(
        'Remote topics get default configs, because the source is older than Kafka 0.11',
      )
      return []
    })
    return Object.fromEntries(
      [...wanted].filter((entry): entry is [string, string] => entry[1] !== null),
    )
  }

  async sync(topic: string, remoteTopic: string): Promise<void> {
    const { target } = this.#session
    const [wanted, actual] = await Promise.all([this.#wanted(topic), describe(target, remoteTopic)])
    const overrides = new Map(
      actual
        .filter(({ source }) => source === TOPIC_CONFIG)
        .map(({ name, value }) => [name, value]),
    )
    const changes = [...wanted]
      .filter(([name, value]) => value !== (overrides.get(name) ?? null))
      .map(([name, value]) => ({
        name,
        value,
        operation: value === null ? AlterOperation.DELETE : AlterOperation.SET,
      }))
    if (changes.length === 0) return
    await target.call(`alter the configs of topic "${remoteTopic}"`, (admin) =>
      admin.configs.alter({ type: ConfigResourceType.TOPIC, name: remoteTopic }, changes),
    )
  }

  /** A null value means that the target's default applies. */
  async #wanted(topic: string): Promise<ReadonlyMap<string, string | null>> {
    const entries = (await describe(this.#session.source, topic))
      .filter(({ isReadOnly, isSensitive }) => !isReadOnly && !isSensitive)
      .filter(({ name, source }) => source !== STATIC_BROKER_CONFIG && this.#isCopied(name))
    return new Map(
      entries.map(({ name, value, source }) => [
        name,
        source === DEFAULT_CONFIG && !this.#copiesDefaults ? null : value,
      ]),
    )
  }
}

function describe(cluster: ClusterClients, name: string): Promise<readonly ConfigEntry[]> {
  return cluster.call(`describe the configs of topic "${name}"`, (admin) =>
    admin.configResources.describe({ type: ConfigResourceType.TOPIC, name }),
  )
}
