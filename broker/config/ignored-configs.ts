import { findUnsupported, isCoveredByFeature } from '../../src/base/setting-support.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { ResourceType, type ConfigResource } from '../metadata/configs-image.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import { DEAD_LETTER_LEVEL, SHARE_VERSION } from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Release } from '../release/release.ts'
import type { BrokerConfigs } from './broker-configs.ts'
import { configDefsOf, throttleConfigDef } from './config.ts'
import { isReadAtStartup } from './dynamic-config-rules.ts'
import { explainUnknownSetting } from './release-warnings.ts'

const SCOPES: ReadonlyMap<number, 'topic' | 'group' | 'broker'> = new Map([
  [ResourceType.TOPIC, 'topic'],
  [ResourceType.GROUP, 'group'],
  [ResourceType.BROKER, 'broker'],
])

/**
 * Reports stored topic, group and broker configs that have no effect. A node reports each config
 * name once, however many resources have it.
 */
export class IgnoredConfigs {
  readonly #events: NodePorts['events']
  readonly #configs: BrokerConfigs
  readonly #properties: Readonly<Record<string, string>>
  readonly #release: Release
  readonly #reported = new Set<string>()

  constructor(events: NodePorts['events'], configs: BrokerConfigs) {
    this.#events = events
    this.#configs = configs
    this.#properties = configs.staticProperties
    this.#release = configs.release
  }

  report(delta: MetadataDelta, image: MetadataImage): void {
    for (const resource of delta.changedConfigs) this.#reportResource(resource, image)
    this.#reportUnenforcedAcls(image)
  }

  /** Reports every config again when it is next set. */
  clear(): void {
    this.#reported.clear()
  }

  /** A node that is restarted without its authorizer allows everything. */
  #reportUnenforcedAcls(image: MetadataImage): void {
    const name = 'authorizer.class.name'
    if (this.#properties[name]?.trim() || this.#reported.has(name)) return
    const [acl] = image.acls.all()
    if (acl === undefined) return
    this.#reported.add(name)
    const reason = `The stored ACLs are not enforced, because ${name} is not set. Every client may do everything.`
    this.#events.emit('config.ignored', { scope: 'broker', resource: '', name, reason })
  }

  #reportResource({ resourceType, resourceName }: ConfigResource, image: MetadataImage): void {
    const scope = SCOPES.get(resourceType)
    if (scope === undefined) return
    const isOwn =
      resourceName === '' || Number(resourceName) === Number(this.#properties['node.id'])
    if (scope === 'broker' && !isOwn) return
    const values = image.configs.of(resourceType, resourceName)
    for (const [name, text] of values) {
      if (isCoveredByFeature(scope, name, (each) => values.get(each))) continue
      const reason =
        scope === 'broker'
          ? this.#brokerReason(name, text)
          : (resourceReason(this.#release, scope, name, text) ?? featureReason(image, name))
      if (reason === null || this.#reported.has(`${scope} ${name}`)) continue
      this.#reported.add(`${scope} ${name}`)
      this.#events.emit('config.ignored', { scope, resource: resourceName, name, reason })
    }
  }

  #brokerReason(name: string, text: string): string | null {
    const { broker, node, settings } = configDefsOf(this.#release)
    if (!settings.isKnown(name)) {
      return `unknown setting "${name}"${explainUnknownSetting(this.#release, name)}`
    }
    if (node.keys.has(name) && !broker.keys.has(name)) return absenceReason(this.#release, name)
    const isOutOfRange = broker.keys.has(name) && broker.problemWith(name, text) !== null
    if (isOutOfRange || this.#configs.violations.has(name)) {
      return `${name} has no effect, because its stored value is invalid in Kafka ${this.#release.name}.`
    }
    if (throttleConfigDef.keys.has(name) && !(Number(text) > 0)) {
      return `${name}=${text} throttles nothing. Set a positive number of bytes per second.`
    }
    const warning = settings.warningFor(name, text, this.#properties)
    if (warning !== null || !isReadAtStartup(name)) return warning
    return `${name} has no effect as a dynamic config. Set it in the broker's properties and restart the broker.`
  }
}

function resourceReason(
  release: Release,
  scope: 'topic' | 'group',
  name: string,
  text: string,
): string | null {
  const key = configDefsOf(release)[scope].keys.get(name)
  if (key === undefined) return absenceReason(release, name)

  return findUnsupported(scope, { name, base: name, text }, key)?.message ?? null
}

/** A cluster that an earlier release created keeps its feature levels. */
function featureReason(image: MetadataImage, name: string): string | null {
  if (name !== 'errors.deadletterqueue.topic.name') return null
  if ((image.features.get(SHARE_VERSION) ?? 0) >= DEAD_LETTER_LEVEL) return null

  return `${name} has no effect until the feature ${SHARE_VERSION} is upgraded to ${DEAD_LETTER_LEVEL}.`
}

function absenceReason(release: Release, name: string): string {
  return `${name} is kept but has no effect, because Kafka ${release.name} does not have it.`
}
