import { describe, expect, it } from 'vitest'
import type { MetadataDelta } from '../../../../broker/metadata/delta.ts'
import { recordsOfImage } from '../../../../broker/metadata/image-records.ts'
import { MetadataImage } from '../../../../broker/metadata/image.ts'
import { MetadataPublisher } from '../../../../broker/metadata/publisher.ts'
import { metadataRecord } from '../../../../src/wire/metadata-record.ts'
import type { MetadataRecord } from '../../../../src/wire/records/metadata.ts'
import { contentOf, uuidOf } from '../../../support/broker/control-world.ts'

const HOST = { name: 'PLAINTEXT', host: 'h', port: 9092, securityProtocol: 0 }
const FEATURE = { name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 33 }

function topicRecords(number: number, partitionEpoch = 0): readonly MetadataRecord[] {
  const topicId = uuidOf(0x70, number)
  const partition = {
    topicId,
    replicas: [1, 2],
    isr: [2],
    leader: 2,
    leaderEpoch: 3,
    partitionEpoch,
    directories: [uuidOf(0xd1, 1), uuidOf(0xd1, 2)],
    addingReplicas: [1],
  }
  return [
    metadataRecord('TopicRecord', { name: `topic-${number}`, topicId }),
    metadataRecord('PartitionRecord', { ...partition, partitionId: 0 }),
    metadataRecord('PartitionRecord', { ...partition, partitionId: 1, partitionEpoch: 9 }),
  ]
}

/** At least one record for each kind of state in an image. */
const RECORDS: readonly MetadataRecord[] = [
  metadataRecord('FeatureLevelRecord', { name: 'metadata.version', featureLevel: 30 }),
  metadataRecord('RegisterBrokerRecord', {
    brokerId: 1,
    brokerEpoch: 4,
    incarnationId: uuidOf(0x1c, 1),
    endPoints: [HOST],
    features: [FEATURE],
    rack: 'r1',
    fenced: false,
    inControlledShutdown: true,
    logDirs: [uuidOf(0xd1, 1)],
    cordonedLogDirs: [uuidOf(0xd1, 1)],
  }),
  metadataRecord('RegisterControllerRecord', {
    controllerId: 3,
    incarnationId: uuidOf(0x1c, 3),
    endPoints: [HOST],
    features: [FEATURE],
  }),
  ...topicRecords(1),
  ...topicRecords(2),
  metadataRecord('ConfigRecord', {
    resourceType: 2,
    resourceName: 'topic-1',
    name: 'retention.ms',
    value: '1000',
  }),
  metadataRecord('ClientQuotaRecord', {
    entity: [{ entityType: 'user', entityName: null }],
    key: 'producer_byte_rate',
    value: 7,
    remove: false,
  }),
  metadataRecord('UserScramCredentialRecord', {
    name: 'alice',
    mechanism: 1,
    iterations: 4096,
    salt: Buffer.from('salt'),
    storedKey: Buffer.from('stored'),
    serverKey: Buffer.from('server'),
  }),
  metadataRecord('ProducerIdsRecord', { brokerId: 1, brokerEpoch: 4, nextProducerId: 2000 }),
]

function published(publisher: MetadataPublisher, records: readonly MetadataRecord[]): void {
  const baseOffset = publisher.image.lastOffset + 1
  publisher.publish({ baseOffset, lastOffset: baseOffset + records.length - 1, epoch: 2, records })
}

describe('the records of an image', () => {
  it('rebuild the same image', () => {
    const image = new MetadataImage()
    for (const record of RECORDS) image.apply(record, 50, 2)
    const again = new MetadataImage()
    for (const record of recordsOfImage(image)) again.apply(record, 50, 2)
    expect(contentOf(again)).toEqual(contentOf(image))
    expect(again.brokers.size * again.controllers.size * again.topicsById.size).toBe(2)
  })

  it('report the differences from the previous image when published as a snapshot', () => {
    const publisher = new MetadataPublisher()
    const deltas: MetadataDelta[] = []
    published(publisher, [...topicRecords(1), ...topicRecords(3)])
    publisher.subscribe((delta, image) => {
      deltas.push(delta)
      expect(image.topicsByName.has('topic-2')).toBe(true)
    })
    const later = new MetadataImage()
    for (const record of RECORDS) later.apply(record)
    const { image } = publisher
    publisher.publishSnapshot({ endOffset: 40, epoch: 5, records: recordsOfImage(later) })
    expect(publisher.image).toBe(image)
    expect([image.lastOffset, image.lastEpoch]).toEqual([39, 5])
    const [delta] = deltas
    expect(delta!.changedPartitions.map(({ topic, partition }) => [topic, partition])).toEqual([
      ['topic-2', 0],
      ['topic-2', 1],
    ])
    expect(delta!.removedTopics.map(({ name }) => name)).toEqual(['topic-3'])
    expect([...delta!.changedBrokers]).toEqual([1])
  })
})
