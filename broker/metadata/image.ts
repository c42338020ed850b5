import { unreachable } from '../../src/base/assert.ts'
import { CorruptionError } from '../../src/base/errors.ts'
import type { BrokerId, LeaderEpoch, Offset, ProducerId } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import {
  brokerRegistrationOf,
  changedRegistration,
  controllerRegistrationOf,
  registrationFor,
  type BrokerRegistration,
  type ControllerRegistration,
} from './cluster-image.ts'
import { AclsImage } from './acls-image.ts'
import { ClientQuotasImage } from './client-quotas-image.ts'
import { ConfigsImage, ResourceType, ZOOKEEPER_OFFSETS } from './configs-image.ts'
import { isInitialMetadataLevel, METADATA_VERSION } from './features.ts'
import type { PartitionState } from './partition-state.ts'
import { ScramImage } from './scram-image.ts'
import { TopicsImage, type TopicImage } from './topics-image.ts'

export type { BrokerRegistration } from './cluster-image.ts'
export type { PartitionState } from './partition-state.ts'
export type { TopicImage } from './topics-image.ts'

/** Notified of each change as it is applied. */
export interface ImageObserver {
  onTopicAdded(name: string): void
  onPartition(state: PartitionState): void
  onTopicRemoved(topic: TopicImage): void
  onBroker(id: BrokerId): void
  onConfig(resourceType: number, resourceName: string): void
}

interface BufferedRecord {
  readonly record: MetadataRecord
  readonly offset: Offset
}

/**
 * The cluster state that results from replaying a prefix of the metadata log. The records of a
 * metadata transaction (KIP-868) take effect together when it ends, or not at all. A record that
 * contradicts the state throws `CorruptionError`.
 */
export class MetadataImage {
  readonly brokers = new Map<BrokerId, BrokerRegistration>()
  readonly controllers = new Map<BrokerId, ControllerRegistration>()
  /** The finalized level of each feature. Features at level 0 are omitted. */
  readonly features = new Map<string, number>()
  /**
   * Whether metadata.version was chosen, by formatting with another level than the default or by an
   * update. Until then, an older release limits the levels in `features`.
   */
  hasExactFeatures = false
  nextProducerId: ProducerId = 0
  /** Offset and epoch of the newest record seen; -1 before the first. */
  lastOffset: Offset = -1
  lastEpoch: LeaderEpoch = -1
  #topics = new TopicsImage()
  #configs = new ConfigsImage()
  #clientQuotas = new ClientQuotasImage()
  #scram = new ScramImage()
  #acls = new AclsImage()
  #buffered: BufferedRecord[] | null = null

  get topicsById(): ReadonlyMap<Uuid, TopicImage> {
    return this.#topics.byId
  }

  get topicsByName(): ReadonlyMap<string, TopicImage> {
    return this.#topics.byName
  }

  get configs(): ConfigsImage {
    return this.#configs
  }

  get clientQuotas(): ClientQuotasImage {
    return this.#clientQuotas
  }

  get scram(): ScramImage {
    return this.#scram
  }

  get acls(): AclsImage {
    return this.#acls
  }

  /** Whether a metadata transaction is open. Its records are buffered until it ends. */
  get isInTransaction(): boolean {
    return this.#buffered !== null
  }

  partition(topic: string, index: number): PartitionState | null {
    return this.#topics.byName.get(topic)?.partitions.get(index) ?? null
  }

  topicConfig(name: string): ReadonlyMap<string, string> {
    return this.#configs.of(ResourceType.TOPIC, name)
  }

  /** An independent copy that shares immutable values. Linear in the number of partitions. */
  clone(): MetadataImage {
    const copy = new MetadataImage()
    for (const [id, broker] of this.brokers) copy.brokers.set(id, broker)
    for (const [id, controller] of this.controllers) copy.controllers.set(id, controller)
    for (const [name, level] of this.features) copy.features.set(name, level)
    copy.hasExactFeatures = this.hasExactFeatures
    copy.nextProducerId = this.nextProducerId
    copy.lastOffset = this.lastOffset
    copy.lastEpoch = this.lastEpoch
    copy.#topics = this.#topics.clone()
    copy.#configs = this.#configs.clone()
    copy.#clientQuotas = this.#clientQuotas.clone()
    copy.#scram = this.#scram.clone()
    copy.#acls = this.#acls.clone()
    copy.#buffered = this.#buffered === null ? null : [...this.#buffered]
    return copy
  }

  /** Takes over the contents of `other`, which must not be used afterwards. */
  replaceWith(other: MetadataImage): void {
    replace(this.brokers, other.brokers)
    replace(this.controllers, other.controllers)
    replace(this.features, other.features)
    this.hasExactFeatures = other.hasExactFeatures
    this.nextProducerId = other.nextProducerId
    this.lastOffset = other.lastOffset
    this.lastEpoch = other.lastEpoch
    this.#topics = other.#topics
    this.#configs = other.#configs
    this.#clientQuotas = other.#clientQuotas
    this.#scram = other.#scram
    this.#acls = other.#acls
    this.#buffered = other.#buffered
  }

  /** Applies one record. `offset` defaults to the next offset. */
  apply(
    record: MetadataRecord,
    offset: Offset = this.lastOffset + 1,
    epoch: LeaderEpoch = this.lastEpoch,
    observer: ImageObserver | null = null,
  ): void {
    this.lastOffset = offset
    this.lastEpoch = epoch
    if (record.type === 'BeginTransactionRecord') this.#begin()
    else if (record.type === 'EndTransactionRecord') this.#end(observer)
    else if (record.type === 'AbortTransactionRecord') this.#abort()
    else if (this.#buffered !== null) this.#buffered.push({ record, offset })
    else this.#replay(record, offset, observer)
  }

  #begin(): void {
    if (this.#buffered !== null) throw new CorruptionError('Metadata transactions cannot be nested')
    this.#buffered = []
  }

  #end(observer: ImageObserver | null): void {
    const buffered = this.#buffered
    if (buffered === null) throw new CorruptionError('No metadata transaction to end')
    this.#buffered = null
    for (const { record, offset } of buffered) this.#replay(record, offset, observer)
  }

  #abort(): void {
    if (this.#buffered === null) {
      throw new CorruptionError('No metadata transaction to abort')
    }
    this.#buffered = null
  }

  #replay(record: MetadataRecord, offset: Offset, observer: ImageObserver | null): void {
    switch (record.type) {
      case 'RegisterBrokerRecord':
      case 'UnregisterBrokerRecord':
      case 'FenceBrokerRecord':
      case 'UnfenceBrokerRecord':
      case 'BrokerRegistrationChangeRecord': {
        const id = this.#replayBroker(record, offset)
        observer?.onBroker(id)
        return
      }
      case 'TopicRecord':
        this.#topics.addTopic(record.data)
        observer?.onTopicAdded(record.data.name)
        return
      case 'RemoveTopicRecord':
        this.#removeTopic(record.data.topicId, observer)
        return
      case 'PartitionRecord': {
        const state = this.#topics.addPartition(record.data)
        observer?.onPartition(state)
        return
      }
      case 'PartitionChangeRecord': {
        const state = this.#topics.changePartition(record.data)
        observer?.onPartition(state)
        return
      }
      case 'ClearElrRecord':
        for (const state of this.#topics.clearElr(record.data.topicName))
          observer?.onPartition(state)
        return
      case 'ConfigRecord':
        this.#configs.apply(record.data)
        observer?.onConfig(record.data.resourceType, record.data.resourceName)
        return
      case 'FeatureLevelRecord':
        this.#setFeature(record.data.name, record.data.featureLevel)
        return
      default:
        this.#replayOther(record)
    }
  }

  #replayBroker(record: BrokerRecord, offset: Offset): BrokerId {
    switch (record.type) {
      case 'RegisterBrokerRecord':
        this.brokers.set(record.data.brokerId, brokerRegistrationOf(record.data, offset))
        return record.data.brokerId
      case 'UnregisterBrokerRecord': {
        const { brokerId, brokerEpoch } = record.data
        registrationFor(this.brokers, brokerId, brokerEpoch, record.type)
        this.brokers.delete(brokerId)
        return brokerId
      }
      case 'FenceBrokerRecord':
      case 'UnfenceBrokerRecord': {
        const { id, epoch } = record.data
        const broker = registrationFor(this.brokers, id, epoch, record.type)
        this.brokers.set(id, { ...broker, isFenced: record.type === 'FenceBrokerRecord' })
        return id
      }
      case 'BrokerRegistrationChangeRecord': {
        const { brokerId, brokerEpoch } = record.data
        const broker = registrationFor(this.brokers, brokerId, brokerEpoch, record.type)
        this.brokers.set(brokerId, changedRegistration(broker, record.data))
        return brokerId
      }
      default:
        return unreachable(record)
    }
  }

  #removeTopic(id: Uuid, observer: ImageObserver | null): void {
    const topic = this.#topics.removeTopic(id)
    this.#configs.remove(ResourceType.TOPIC, topic.name)
    this.#configs.remove(ZOOKEEPER_OFFSETS, topic.name)
    observer?.onTopicRemoved(topic)
  }

  #setFeature(name: string, level: number): void {
    if (name === METADATA_VERSION) {
      this.hasExactFeatures ||= !isInitialMetadataLevel(level) || this.features.has(name)
    }

    if (level === 0) this.features.delete(name)
    else this.features.set(name, level)
  }

  #replayOther(record: MetadataRecord): void {
    switch (record.type) {
      case 'ProducerIdsRecord':
        this.nextProducerId = record.data.nextProducerId
        return
      case 'RegisterControllerRecord':
        this.controllers.set(record.data.controllerId, controllerRegistrationOf(record.data))
        return
      case 'UnregisterControllerRecord':
        this.controllers.delete(record.data.controllerId)
        return
      case 'NoOpRecord':
        return
      case 'ClientQuotaRecord':
        this.#clientQuotas.apply(record.data)
        return
      case 'UserScramCredentialRecord':
        this.#scram.set(record.data)
        return
      case 'RemoveUserScramCredentialRecord':
        this.#scram.remove(record.data)
        return
      case 'AccessControlEntryRecord':
        this.#acls.add(record.data)
        return
      case 'RemoveAccessControlEntryRecord':
        this.#acls.remove(record.data.id)
        return
      // Delegation tokens are not supported, and nothing in the image depends on them.
      case 'DelegationTokenRecord':
      case 'RemoveDelegationTokenRecord':
      case 'ZkMigrationStateRecord':
        return
      default:
        throw new CorruptionError(`A metadata record of type ${record.type} cannot be replayed`)
    }
  }
}

function replace<K, V>(map: Map<K, V>, by: ReadonlyMap<K, V>): void {
  map.clear()
  for (const [key, value] of by) map.set(key, value)
}

type BrokerRecord = Extract<
  MetadataRecord,
  {
    type:
      | 'RegisterBrokerRecord'
      | 'UnregisterBrokerRecord'
      | 'FenceBrokerRecord'
      | 'UnfenceBrokerRecord'
      | 'BrokerRegistrationChangeRecord'
  }
>
