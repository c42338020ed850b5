import type { Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import type { ListenerKind } from '../../src/wire/schema.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { ClientQuotas } from './client-quotas.ts'
import { ConnectionQuotas } from './connection-quotas.ts'
import { EXEMPT_LISTENERS, QuotaExemptions } from './quota-exemptions.ts'
import { QuotaLimits } from './quota-limits.ts'

export interface NodeQuotasOptions {
  readonly config: Config
  /** The dynamic configs of this broker. */
  readonly perBroker: () => ReadonlyMap<string, string>
  readonly image: () => MetadataImage
  readonly clock: Clock
  readonly events: EventSink
  readonly listenerNames: Readonly<Record<ListenerKind, readonly string[]>>
  readonly interBrokerName: string | null
}

export interface NodeQuotas {
  readonly clients: ClientQuotas
  /** As in Kafka, the two roles of a combined node count their connections separately. */
  readonly connections: Readonly<Record<ListenerKind, ConnectionQuotas>>
  readonly exemptions: QuotaExemptions
}

/** Throws `ConfigError` for an unknown exempt listener or an invalid listener limit. */
export function createNodeQuotas(options: NodeQuotasOptions): NodeQuotas {
  const { config, image, listenerNames, interBrokerName } = options
  validateExemptListeners(options)
  const limits = new QuotaLimits(image)
  const exemptions = new QuotaExemptions(config, interBrokerName)
  const connections = (kind: ListenerKind): ConnectionQuotas =>
    new ConnectionQuotas({ ...options, limits, listenerNames: listenerNames[kind] })
  return {
    clients: new ClientQuotas({ ...options, limits, exemptions }),
    connections: { broker: connections('broker'), controller: connections('controller') },
    exemptions,
  }
}

/** A controller-only node may share its properties with brokers, whose listeners it lacks. */
function validateExemptListeners({ config, listenerNames }: NodeQuotasOptions): void {
  if (listenerNames.broker.length === 0) return
  const known = [...listenerNames.broker, ...listenerNames.controller]
  const unknown = config.list(EXEMPT_LISTENERS).find((name) => !known.includes(name.toUpperCase()))
  if (unknown === undefined) return
  throw new ConfigError(
    `Invalid value ${unknown} for configuration ${EXEMPT_LISTENERS}: expected one of ${known.join(', ')}`,
  )
}
