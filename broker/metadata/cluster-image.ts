import { CorruptionError } from '../../src/base/errors.ts'
import type { BrokerId, Offset } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type {
  BrokerRegistrationChangeRecord,
  RegisterBrokerRecord,
  RegisterControllerRecord,
} from '../../src/wire/records/metadata.ts'

export interface Endpoint {
  readonly name: string
  readonly host: string
  readonly port: number
  /** Kafka's code: 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL. */
  readonly securityProtocol: number
}

/** The range of a feature's levels that a node supports. */
export interface SupportedFeature {
  readonly name: string
  readonly minSupportedVersion: number
  readonly maxSupportedVersion: number
}

export function endpointNamed(
  listeners: readonly Endpoint[] | undefined,
  listenerName: string,
): Endpoint | undefined {
  return listeners?.find(({ name }) => name === listenerName)
}

/** A broker's state in the metadata log. Immutable. */
export interface BrokerRegistration {
  readonly id: BrokerId
  /** The broker epoch: the offset at which this incarnation first registered. */
  readonly epoch: Offset
  readonly incarnationId: Uuid
  readonly isFenced: boolean
  readonly isInControlledShutdown: boolean
  readonly rack: string | null
  readonly listeners: readonly Endpoint[]
  readonly features: readonly SupportedFeature[]
  readonly logDirs: readonly Uuid[]
  /** The directories that must not receive new replicas (KIP-1066). */
  readonly cordonedLogDirs: readonly Uuid[]
  /** The offset of the latest RegisterBrokerRecord. Replaying it means being caught up. */
  readonly registrationOffset: Offset
}

export interface ControllerRegistration {
  readonly id: BrokerId
  readonly incarnationId: Uuid
  readonly listeners: readonly Endpoint[]
  readonly features: readonly SupportedFeature[]
}

/** Whether the broker may lead or join an ISR: it is neither fenced nor shutting down. */
export function isActiveBroker(broker: BrokerRegistration | undefined): boolean {
  return broker !== undefined && !broker.isFenced && !broker.isInControlledShutdown
}

/** Whether all of the broker's log directories are cordoned. */
export function isCordoned({ logDirs, cordonedLogDirs }: BrokerRegistration): boolean {
  return logDirs.length > 0 && logDirs.every((id) => cordonedLogDirs.includes(id))
}

export function brokerRegistrationOf(
  record: RegisterBrokerRecord,
  offset: Offset,
): BrokerRegistration {
  return {
    id: record.brokerId,
    epoch: record.brokerEpoch,
    incarnationId: record.incarnationId,
    isFenced: record.fenced,
    isInControlledShutdown: record.inControlledShutdown,
    rack: record.rack,
    listeners: record.endPoints,
    features: record.features,
    logDirs: record.logDirs,
    cordonedLogDirs: record.cordonedLogDirs ?? [],
    registrationOffset: offset,
  }
}

export function controllerRegistrationOf(record: RegisterControllerRecord): ControllerRegistration {
  return {
    id: record.controllerId,
    incarnationId: record.incarnationId,
    listeners: record.endPoints,
    features: record.features,
  }
}

/** Applies a BrokerRegistrationChangeRecord. Its flags are 1 to set, -1 to clear, 0 to keep. */
export function changedRegistration(
  broker: BrokerRegistration,
  change: BrokerRegistrationChangeRecord,
): BrokerRegistration {
  return {
    ...broker,
    isFenced: changedFlag(broker.isFenced, change.fenced),
    isInControlledShutdown: changedFlag(broker.isInControlledShutdown, change.inControlledShutdown),
    logDirs: change.logDirs.length > 0 ? change.logDirs : broker.logDirs,
    cordonedLogDirs: change.cordonedLogDirs ?? broker.cordonedLogDirs,
  }
}

/** The registration that a record refers to. Throws `CorruptionError` if there is none. */
export function registrationFor(
  brokers: ReadonlyMap<BrokerId, BrokerRegistration>,
  id: BrokerId,
  epoch: Offset,
  recordType: string,
): BrokerRegistration {
  const broker = brokers.get(id)
  if (broker === undefined) {
    throw new CorruptionError(`${recordType} for broker ${id}, which is not registered`)
  }
  if (broker.epoch !== epoch) {
    throw new CorruptionError(
      `${recordType} for broker ${id} has epoch ${epoch}, but the registered epoch is ${broker.epoch}`,
    )
  }
  return broker
}

function changedFlag(before: boolean, change: number): boolean {
  return change === 0 ? before : change > 0
}
