// A snapshot is the image written as records (KIP-630), so every property of the image needs a
// record.
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import type { BrokerRegistration } from './cluster-image.ts'
import { isInitialMetadataLevel, METADATA_VERSION } from './features.ts'
import type { MetadataImage } from './image.ts'
import { recordOfPartition } from './partition-state.ts'
import { atMetadataLevel, hasMetadataLevel, MetadataLevel } from './metadata-level.ts'

/** The image does not track which broker received the last block of producer ids. */
const NO_BROKER = { brokerId: -1, brokerEpoch: -1 }

/**
 * The snapshot records that rebuild this image. Features come first because they determine how the
 * rest is read. The image must not be in a metadata transaction.
 */
export function recordsOfImage(image: MetadataImage): readonly MetadataRecord[] {
  const records: MetadataRecord[] = []
  for (const [name, featureLevel] of image.features) {
    records.push(metadataRecord('FeatureLevelRecord', { name, featureLevel }))

    // A single record with the default level would not restore `hasExactFeatures`.
    const isDefault = name === METADATA_VERSION && isInitialMetadataLevel(featureLevel)
    if (isDefault && image.hasExactFeatures) {
      records.push(metadataRecord('FeatureLevelRecord', { name, featureLevel }))
    }
  }
  records.push(...nodeRecords(image))
  for (const topic of image.topicsById.values()) {
    records.push(metadataRecord('TopicRecord', { name: topic.name, topicId: topic.id }))
    for (const partition of topic.partitions.values()) records.push(recordOfPartition(partition))
  }
  for (const { resourceType, resourceName } of image.configs.resources()) {
    for (const [name, value] of image.configs.of(resourceType, resourceName)) {
      records.push(metadataRecord('ConfigRecord', { resourceType, resourceName, name, value }))
    }
  }
  for (const { entity: types, values } of image.clientQuotas.all()) {
    const entity = [...types].map(([entityType, entityName]) => ({ entityType, entityName }))
    for (const [key, value] of values) {
      records.push(metadataRecord('ClientQuotaRecord', { entity, key, value, remove: false }))
    }
  }
  for (const user of image.scram.users()) {
    for (const credential of image.scram.of(user).values()) {
      records.push(metadataRecord('UserScramCredentialRecord', credential))
    }
  }
  for (const acl of image.acls.all()) records.push(metadataRecord('AccessControlEntryRecord', acl))
  const { nextProducerId } = image
  if (nextProducerId > 0) {
    records.push(metadataRecord('ProducerIdsRecord', { ...NO_BROKER, nextProducerId }))
  }
  return records.map((record) => atMetadataLevel(image, record))
}

export function registerBrokerRecord(broker: BrokerRegistration): MetadataRecord {
  return metadataRecord('RegisterBrokerRecord', {
    brokerId: broker.id,
    incarnationId: broker.incarnationId,
    brokerEpoch: broker.epoch,
    endPoints: broker.listeners,
    features: broker.features,
    rack: broker.rack,
    fenced: broker.isFenced,
    inControlledShutdown: broker.isInControlledShutdown,
    logDirs: broker.logDirs,
    cordonedLogDirs: broker.cordonedLogDirs,
  })
}

function nodeRecords(image: MetadataImage): readonly MetadataRecord[] {
  const brokers = [...image.brokers.values()].map(registerBrokerRecord)
  if (!hasMetadataLevel(image, MetadataLevel.CONTROLLER_REGISTRATION)) return brokers

  const controllers = [...image.controllers.values()].map((controller) =>
    metadataRecord('RegisterControllerRecord', {
      controllerId: controller.id,
      incarnationId: controller.incarnationId,
      zkMigrationReady: false,
      endPoints: controller.listeners,
      features: controller.features,
    }),
  )
  return [...brokers, ...controllers]
}
