import { findUnsupported } from '../../src/base/setting-support.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { ResourceType, type ConfigResource } from '../metadata/configs-image.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { brokerSettings, groupConfigDef, throttleConfigDef, topicConfigDef } from './config.ts'
import { isReadAtStartup } from './dynamic-config-rules.ts'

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
  readonly #properties: Readonly<Record<string, string>>
  readonly #reported = new Set<string>()

  constructor(events: NodePorts['events'], properties: Readonly<Record<string, string>>) {
    this.#events = events
    this.#properties = properties
  }

  report(delta: MetadataDelta, image: MetadataImage): void {
    for (const resource of delta.changedConfigs) this.#reportResource(resource, image)
    this.#reportUnenforcedAcls(image)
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
    for (const [name, text] of image.configs.of(resourceType, resourceName)) {
      const reason =
        scope === 'broker' ? this.#brokerReason(name, text) : resourceReason(scope, name, text)
      if (reason === null || this.#reported.has(`${scope} ${name}`)) continue
      this.#reported.add(`${scope} ${name}`)
      this.#events.emit('config.ignored', { scope, resource: resourceName, name, reason })
    }
  }

  #brokerReason(name: string, text: string): string | null {
    if (!brokerSettings.isKnown(name)) {
      return `unknown setting "${name}"${brokerSettings.suggestionFor(name)}`
    }
    if (throttleConfigDef.keys.has(name) && !(Number(text) > 0)) {
      return `${name}=${text} throttles nothing. Set a positive number of bytes per second.`
    }
    const warning = brokerSettings.warningFor(name, text, this.#properties)
    if (warning !== null || !isReadAtStartup(name)) return warning
    return `${name} has no effect as a dynamic config. Set it in the broker's properties and restart the broker.`
  }
}

function resourceReason(scope: 'topic' | 'group', name: string, text: string): string | null {
  const def = scope === 'topic' ? topicConfigDef : groupConfigDef
  return findUnsupported(scope, { name, base: name, text }, def.keys.get(name))?.message ?? null
}
