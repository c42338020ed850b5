import { expect, it } from 'vitest'
import { DEFAULT_RELEASE } from '../../../broker/index.ts'
import { releaseOfImage } from '../../../containers/images/image-release.ts'

it.each([
  ['apache/kafka:3.9.1', '3.9'],
  ['apache/kafka-native:4.1.0-rc2', '4.1'],
  ['localhost:5000/mirror/apache/kafka:3.7.0@sha256:4a1f', '3.7'],
  ['confluentinc/cp-kafka:7.5.0.arm64', '3.5'],
  ['confluentinc/cp-server:6.2.1-1-ubi8', '2.8'],
  ['confluentinc/confluent-local:7.4.x-latest', '3.4'],
  ['confluentinc/cp-enterprise-kafka:4.1.2-2', '1.1'],
  ['confluentinc/cp-kafka:3.3.0', '0.11.0'],
  ['docker.io/bitnami/kafka:3.6.1-debian-11-r6', '3.6'],
  ['bitnamilegacy/kafka:3', '3.9'],
  ['bitnami/kafka:2-debian-10', '2.8'],
  ['bitnami/kafka:2.1-ol-7', '2.1'],
  ['wurstmeister/kafka:2.12-2.2.1', '2.2'],
  ['wurstmeister/kafka:2.11-0.11.0.3', '0.11.0'],
  ['wurstmeister/kafka:1.1.0', '1.1'],
  ['localhost:5000/wurstmeister/kafka', '2.8'],
  ['quay.io/strimzi/kafka:0.39.0-kafka-3.6.1', '3.6'],
  ['strimzi/kafka:latest-kafka-2.8.1-amd64', '2.8'],
  ['quay.io/debezium/kafka:2.7.3.Final', '3.7'],
  ['debezium/kafka:3.0', '3.9'],
  ['debezium/kafka:3.0.0.Final', '3.8'],
])('finds that %s contains Kafka %s', (image, name) => {
  expect(releaseOfImage(image)).toMatchObject({ name, level: 'info' })
})

it.each([
  ['apache/kafka', '"latest" names no version'],
  ['confluentinc/cp-kafka:latest-ubi8', 'names no version'],
  ['apache/kafka:3f2a1c9', 'names no version'],
  ['wurstmeister/kafka@sha256:2d4b', 'digest'],
  ['redpandadata/redpanda:v23.2.1', 'Redpanda'],
  ['shop/kafka:2.1.0', 'numbering is unknown'],
  [null, 'numbering is unknown'],
])('does not guess the release of %s', (image, text) => {
  const { name, reason } = releaseOfImage(image)
  expect(name).toBe(DEFAULT_RELEASE)
  expect(reason).toContain(text)
})

it.each([
  ['apache/kafka:7.5.0', DEFAULT_RELEASE],
  ['confluentinc/cp-kafka:9.0.0', DEFAULT_RELEASE],
  ['debezium/kafka:9.9', DEFAULT_RELEASE],
  ['wurstmeister/kafka:0.8.2.2', '0.10.2'],
  ['confluentinc/cp-kafka:3.1.2', '0.10.2'],
  ['debezium/kafka:0.4', '0.10.2'],
])('warns that %s runs as Kafka %s', (image, name) => {
  expect(releaseOfImage(image)).toMatchObject({ name, level: 'warning' })
})
