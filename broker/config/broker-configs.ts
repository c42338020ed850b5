import type { Config } from '../../src/base/config-def.ts'
import {
  configDefsOf,
  parseBrokerConfig,
  throttleConfigDef,
  type BrokerConfigSources,
  type ConfigDefs,
} from './config.ts'
import {
  CLEANER_THREADS,
  findViolations,
  THREAD_POOLS,
  validateConnectionLimit,
  validateThreadCount,
} from './dynamic-constraints.ts'
import { listenerProtocols, splitSettingName } from './setting-checks.ts'
import { isClusterWide, isDynamic, isReadAtStartup, lacksListener } from './dynamic-config-rules.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { validateCordonedDirs } from './log-paths.ts'
import { releaseOf, type Release } from '../release/release.ts'

type Values = ReadonlyMap<string, string>

const CONNECTION_LIMITS: ReadonlySet<string> = new Set([
  'max.connections',
  'max.connection.creation.rate',
])
const MIN_DEDUPE_BYTES_PER_THREAD = 1_048_576

/**
 * The configs of one broker: its static properties, overridden by the cluster-wide and per-broker
 * dynamic configs (KIP-226). `live` is updated in place. An invalid stored value is ignored,
 * because it may have been written for another version.
 */
export class BrokerConfigs implements BrokerConfigSources {
  readonly live: Config
  readonly staticProperties: Readonly<Record<string, string>>
  readonly release: Release
  readonly #defs: ConfigDefs
  readonly #nodeId: string
  #perBroker: ReadonlyMap<string, string> = new Map()
  #clusterWide: ReadonlyMap<string, string> = new Map()
  #violations: Values = new Map()

  constructor(properties: Readonly<Record<string, string>>) {
    this.staticProperties = properties
    this.live = parseBrokerConfig(properties)
    this.release = releaseOf(this.live)
    this.#defs = configDefsOf(this.release)
    this.#nodeId = String(this.live.int('node.id'))
  }

  get perBroker(): ReadonlyMap<string, string> {
    return this.#perBroker
  }

  get clusterWide(): ReadonlyMap<string, string> {
    return this.#clusterWide
  }

  /** Kafka's error message for each stored config that is ignored because of a constraint. */
  get violations(): Values {
    return this.#violations
  }

  /** Applies the dynamic config changes for this broker. Returns true if there were any. */
  apply(delta: MetadataDelta, image: MetadataImage): boolean {
    const isAffected = delta.changedConfigs.some(
      ({ resourceType, resourceName }) =>
        resourceType === ResourceType.BROKER &&
        (resourceName === '' || resourceName === this.#nodeId),
    )
    if (!isAffected) return false
    this.#perBroker = image.configs.of(ResourceType.BROKER, this.#nodeId)
    this.#clusterWide = image.configs.of(ResourceType.BROKER, '')

    const stored = this.#merged(this.#perBroker, this.#clusterWide)
    this.#violations = findViolations(this.#parse(stored))
    this.live.become(this.#parse(stored.filter(([name]) => !this.#violations.has(name))))
    return true
  }

  /**
   * Validates a complete set of per-broker or cluster-wide dynamic configs and returns Kafka's
   * error message, or null. Unknown names are allowed, because plugins may use them.
   */
  validate(values: ReadonlyMap<string, string>, isPerBroker: boolean): string | null {
    const names = [...values.keys()]
    const listed = (found: readonly string[]): string => `[${found.join(', ')}]`
    const fixed = names.filter(
      (name) => this.#defs.broker.keys.has(name) && !isDynamic(name, this.release),
    )
    if (fixed.length > 0) return `Cannot update these configs dynamically: ${listed(fixed)}`
    const bare = names.filter(lacksListener)
    if (bare.length > 0) {
      return (
        'These security configs can be dynamically updated only per-listener using the listener ' +
        `prefix: ${listed(bare)}`
      )
    }
    for (const [name, value] of values) {
      const isOfLaterRelease = this.#defs.node.keys.has(name) && !this.#defs.broker.keys.has(name)
      if (isOfLaterRelease) continue

      const checks = throttleConfigDef.keys.has(name) ? throttleConfigDef : this.#defs.settings
      const problem = checks.problemWith(name, value)
      if (problem !== null) return problem
    }
    const perBrokerOnly = names.filter(
      (name) => isDynamic(name, this.release) && !isClusterWide(name, this.release),
    )
    if (!isPerBroker && perBrokerOnly.length > 0) {
      return (
        'Cannot update these configs at default cluster level, broker id must be specified: ' +
        listed(perBrokerOnly)
      )
    }

    // A value that an earlier version stored must not block a change to other configs.
    const stored = isPerBroker ? this.#perBroker : this.#clusterWide
    const changed = [...values].filter(
      ([name, value]) =>
        stored.get(name) !== value && this.#defs.broker.keys.has(splitSettingName(name).base),
    )
    return (
      this.#validateConstraints(values, isPerBroker) ?? this.#validateCombination(new Map(changed))
    )
  }

  /** Returns the first violation that the change would add. */
  #validateConstraints(values: Values, isPerBroker: boolean): string | null {
    const before = findViolations(this.#parse(this.#merged(this.#perBroker, this.#clusterWide)))
    const proposed = isPerBroker
      ? this.#merged(values, this.#clusterWide)
      : this.#merged(this.#perBroker, values)

    const after = [...findViolations(this.#parse(proposed))]
    return after.find(([name, message]) => before.get(name) !== message)?.[1] ?? null
  }

  /** The checks that depend on other configs or on the current value. */
  #validateCombination(values: ReadonlyMap<string, string>): string | null {
    const number = (name: string): number | null => {
      const text = values.get(name)
      return text === undefined ? null : Number(text)
    }
    if (number('log.retention.ms') === 0) {
      return 'requirement failed: log.retention.ms must be unlimited (-1) or, greater than or equal to 1'
    }
    const rollMs = number('log.roll.ms')
    if (rollMs !== null && rollMs < 1) {
      return 'requirement failed: log.roll.ms must be greater than or equal to 1'
    }
    const threads = number(CLEANER_THREADS) ?? this.live.int(CLEANER_THREADS)
    const dedupeName = 'log.cleaner.dedupe.buffer.size'
    const dedupeBytes = number(dedupeName) ?? this.live.long(dedupeName)
    if (dedupeBytes / threads < MIN_DEDUPE_BYTES_PER_THREAD) {
      return `requirement failed: ${dedupeName} must be at least 1MB per cleaner thread.`
    }
    const cordoned = (values.get('cordoned.log.dirs') ?? '').split(',').map((path) => path.trim())
    const problem = validateCordonedDirs(
      this.live,
      cordoned.filter((path) => path !== ''),
    )
    if (problem !== null) return problem

    for (const [name, text] of values) {
      const problem = this.#validateLimit(name, Number(text))
      if (problem !== null) return problem
    }
    return null
  }

  /** Kafka checks a prefixed config only if the node has that listener. */
  #validateLimit(name: string, requested: number): string | null {
    const { listener, base } = splitSettingName(name)
    const isOfListener = listener !== null && listenerProtocols(this.live.originals).has(listener)
    if (isOfListener && CONNECTION_LIMITS.has(base)) return validateConnectionLimit(base, requested)

    const isPool = isOfListener
      ? base === 'num.network.threads'
      : THREAD_POOLS.has(name) || name === CLEANER_THREADS
    return isPool ? validateThreadCount(base, requested, this.live.int(base)) : null
  }

  /** The dynamic configs that apply to this broker, lowest precedence first. */
  #merged(perBroker: Values, clusterWide: Values): readonly (readonly [string, string])[] {
    return [
      ...[...clusterWide].filter(([name]) => isClusterWide(name, this.release)),
      ...[...perBroker].filter(([name]) => isDynamic(name, this.release)),
    ].filter(
      ([name, value]) =>
        this.#defs.broker.keys.has(name) &&
        !isReadAtStartup(name) &&
        this.#defs.settings.problemWith(name, value) === null,
    )
  }

  #parse(dynamic: readonly (readonly [string, string])[]): Config {
    return parseBrokerConfig({ ...this.staticProperties, ...Object.fromEntries(dynamic) })
  }
}
