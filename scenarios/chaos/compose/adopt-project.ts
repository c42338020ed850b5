// Decides which of a Compose project's topics and settings a scenario runs with.
import type { TopicOptions, TopicsOption } from '../../../fixture/index.ts'
import {
  MANAGED_BROKER_CONFIGS,
  RELEASE_SETTING,
  ZOOKEEPER_MODE_SETTING,
} from '../../../fixture/internal.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import type { ClusterOptions } from '../scenario.ts'
import type { ProjectConfigs, ProjectState, ProjectTopic } from './project-state.ts'

/** Fields of a `Scenario`. */
export interface ComposeSettings {
  readonly cluster: Omit<ClusterOptions, 'topics'>
  readonly topics: TopicsOption
}

export interface Overrides extends Partial<ComposeSettings> {
  /** Replaces the partition count of every topic. */
  readonly partitions?: number
}

/** With fewer brokers, no failover can be tested. */
const MIN_BROKERS = 3
const MIN_ISR = 'min.insync.replicas'
const DAY_MS = 86_400_000
const SHOWN_TOPICS = 20
const KEEPS_RECORDS = 'because every record must remain to be checked'

/** These settings describe the containers and their security, which a run replaces. */
const OF_CONTAINERS =
  /^(kafkette|listener|ssl|sasl|zookeeper|authorizer|principal|super|delegation|metric|kafka\.metrics)\.|^(config\.providers|allow\.everyone|broker\.rack|early\.start)/
/** A run keeps its own values for these, because faults need its timeouts and internal topics. */
const OF_RUNNER =
  /^(broker|controller|controlled|metadata)\.|^replica\..*\.ms$|initial\.rebalance\.delay|^(offsets\.topic|transaction\.state\.log|share\.coordinator\.state\.topic)\./
const OF_REPLICATION: ReadonlySet<string> = new Set([
  MIN_ISR,
  'default.replication.factor',
  'unclean.leader.election.enable',
])
/** Below these values, a broker could delete records before they have been checked. */
const MIN_RETENTION: Readonly<Record<string, number>> = {
  'retention.hours': 1,
  'retention.minutes': 60,
  'retention.ms': 3_600_000,
  'retention.bytes': 100 * 1024 * 1024,
}

/**
 * Returns the settings, and lines that say what was taken from the project and what was not.
 * @internal
 */
export function adoptProject(
  state: ProjectState,
  overrides: Overrides,
): { readonly settings: ComposeSettings; readonly notes: readonly string[] } {
  const adoption = new Adoption(state, overrides)
  const settings = { cluster: adoption.cluster(), topics: adoption.topics() }
  return { settings, notes: adoption.describe(settings) }
}

class Adoption {
  readonly #state: ProjectState
  readonly #overrides: Overrides
  readonly #brokers: number
  /** False if the project or the run has too few brokers for replication to be a real choice. */
  readonly #keepsReplication: boolean
  /** The omitted settings, grouped by the reason. */
  readonly #omitted = new Map<string, Set<string>>()

  constructor(state: ProjectState, overrides: Overrides) {
    this.#state = state
    this.#overrides = overrides
    this.#brokers = overrides.cluster?.brokers ?? Math.max(state.brokers, MIN_BROKERS)
    this.#keepsReplication = state.brokers >= MIN_BROKERS && this.#brokers >= state.brokers
  }

  cluster(): ComposeSettings['cluster'] {
    const { release, hasRegistry, properties } = this.#state
    const given = this.#overrides.cluster ?? {}
    const taken = this.#select(properties, this.#keepsReplication)

    return {
      ...given,
      brokers: this.#brokers,
      ...(given.properties?.[RELEASE_SETTING] === undefined && {
        protocol: given.protocol ?? release,
      }),
      registry: given.registry ?? hasRegistry,
      properties: {
        ...(this.#keepsReplication && { [MIN_ISR]: '1' }),
        ...taken,
        ...this.#delayCompaction(taken['log.cleanup.policy'], 'log.cleaner.'),
        ...given.properties,
      },
    }
  }

  topics(): TopicsOption {
    const taken = this.#state.topics.map((topic) => [topic.name, this.#topic(topic)] as const)
    return { ...this.#overrides.topics, ...Object.fromEntries(taken) }
  }

  describe({ cluster, topics }: ComposeSettings): string[] {
    const { brokers, release, others } = this.#state
    const names = this.#state.topics.map(({ name }) => name)
    const lines = names.slice(0, SHOWN_TOPICS).map((name) => {
      const { partitions, replicationFactor, configs } = topics[name] ?? {}
      return `topic ${name}: ${formatConfigs({ partitions, replicas: replicationFactor, ...configs })}`
    })
    if (names.length > SHOWN_TOPICS) lines.push(`and ${names.length - SHOWN_TOPICS} more topics`)

    for (const name of Object.keys(topics).filter((each) => !names.includes(each))) {
      lines.push(
        `warning: the project does not create the topic ${name}${didYouMean(name, names)}, so it gets the defaults`,
      )
    }

    const count = `${this.#brokers}${this.#brokers === brokers ? '' : ` instead of ${brokers}`}`
    return [
      `brokers: ${count}, as Kafka ${release}${cluster.registry === false ? '' : ', with a schema registry'}`,
      `broker settings: ${formatConfigs(cluster.properties ?? {}) || 'none'}`,
      ...lines,
      ...[...this.#omitted].map(
        ([reason, items]) => `not taken, ${reason}: ${[...items].join(', ')}`,
      ),
      `not taken: ${['the listeners', ...others].join(', ')}`,
    ]
  }

  #topic({ name, partitions, replicationFactor, configs }: ProjectTopic): TopicOptions {
    const { cluster, topics } = this.#overrides
    const given = cluster?.properties ?? {}
    const isReplicated = this.#keepsReplication && replicationFactor > 1
    const factor =
      given['default.replication.factor'] ??
      (isReplicated ? replicationFactor : Math.min(this.#brokers, MIN_BROKERS))
    if (!isReplicated && Number(factor) !== replicationFactor) {
      this.#omit(this.#replicationReason, `replication factor ${replicationFactor}`)
    }

    const taken = this.#select(configs, isReplicated)
    for (const setting of OF_REPLICATION) if (setting in given) delete taken[setting]

    const own = topics?.[name]
    return {
      partitions: this.#overrides.partitions ?? partitions,
      replicationFactor: Number(factor),
      ...own,
      configs: { ...taken, ...this.#delayCompaction(taken['cleanup.policy'], ''), ...own?.configs },
    }
  }

  get #replicationReason(): string {
    return this.#brokers < Math.max(this.#state.brokers, MIN_BROKERS)
      ? 'because the number of brokers was given'
      : "so that brokers can fail over (the verdict does not cover the project's own durability)"
  }

  #select(configs: ProjectConfigs, keepsReplication: boolean): Record<string, string> {
    const taken: Record<string, string> = {}

    for (const [name, value] of Object.entries(configs)) {
      const isOfContainers = MANAGED_BROKER_CONFIGS.has(name) || OF_CONTAINERS.test(name)
      if (isOfContainers && name !== ZOOKEEPER_MODE_SETTING) continue

      const isSingleReplica = name === 'default.replication.factor' && value === '1'
      if (OF_RUNNER.test(name)) this.#omit('because the runner sets its own', name)
      else if (removesRecords(name, value)) this.#omit(KEEPS_RECORDS, `${name}=${value}`)
      else if (isSingleReplica || (OF_REPLICATION.has(name) && !keepsReplication)) {
        this.#omit(this.#replicationReason, `${name}=${value}`)
      } else taken[name] = value
    }

    return taken
  }

  /** Compaction would hide duplicates. The topic still rejects a record without a key. */
  #delayCompaction(policy: string | undefined, prefix: string): ProjectConfigs {
    if (policy?.includes('compact') !== true) return {}

    this.#omit(KEEPS_RECORDS, 'compaction during the run')
    return { [`${prefix}min.compaction.lag.ms`]: String(DAY_MS) }
  }

  #omit(reason: string, item: string): void {
    this.#omitted.set(reason, (this.#omitted.get(reason) ?? new Set<string>()).add(item))
  }
}

function removesRecords(name: string, value: string): boolean {
  const minimum = MIN_RETENTION[name.replace(/^log\./, '')] ?? 0
  return name.endsWith('.compaction.lag.ms') || (Number(value) >= 0 && Number(value) < minimum)
}

function formatConfigs(configs: object): string {
  return Object.entries(configs)
    .map((entry) => entry.join('='))
    .join(', ')
}
