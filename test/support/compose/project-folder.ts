import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { TEST_CERTIFICATE, TEST_KEY } from '../ports/test-certificate.ts'

/** Text or, for a YAML file, a value. */
export type ProjectFiles = Readonly<Record<string, string | object>>

/** Writes the files to a folder that is removed when the test finishes. */
export function projectFolder(files: ProjectFiles): string {
  const root = temporaryDirectory()
  onTestFinished(() => removeDirectory(root))
  const folder = join(root, 'shop')
  mkdirSync(folder)
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(
      join(folder, name),
      typeof content === 'string' ? content : JSON.stringify(content),
    )
  }
  return folder
}

/** A single-node KRaft service, with a listener for containers and one for the host. */
export function kraftService(
  port: number,
  environment: object = {},
  attributes: object = {},
): object {
  return {
    image: 'apache/kafka:4.0.0',
    ports: [`${port}:9092`],
    environment: {
      KAFKA_NODE_ID: 1,
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_LISTENERS: 'INSIDE://:19092,OUTSIDE://:9092,CONTROLLER://:9093',
      KAFKA_ADVERTISED_LISTENERS: `INSIDE://kafka:19092,OUTSIDE://localhost:${port}`,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
        'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT',
      KAFKA_INTER_BROKER_LISTENER_NAME: 'INSIDE',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0,
      ...environment,
    },
    ...attributes,
  }
}

/** The variables that give a broker's TLS listeners a certificate. */
export const KEY_STORE = {
  KAFKA_SSL_KEYSTORE_TYPE: 'PEM',
  KAFKA_SSL_KEYSTORE_KEY: TEST_KEY,
  KAFKA_SSL_KEYSTORE_CERTIFICATE_CHAIN: TEST_CERTIFICATE,
}

/** Services for a `kraftService` that is named kafka. */
export const REGISTRY_AND_CONNECT = {
  registry: {
    image: 'confluentinc/cp-schema-registry:7.8.0',
    environment: {
      SCHEMA_REGISTRY_HOST_NAME: 'registry',
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'kafka:19092',
    },
  },
  connect: {
    image: 'quay.io/debezium/connect:3.0',
    environment: {
      BOOTSTRAP_SERVERS: 'kafka:19092',
      GROUP_ID: 1,
      CONFIG_STORAGE_TOPIC: 'configs',
      OFFSET_STORAGE_TOPIC: 'offsets',
      STATUS_STORAGE_TOPIC: 'statuses',
    },
  },
}

/** A service with Kafka's tools that runs a shell script. */
export function scriptService(script: string, attributes: object = {}): object {
  const command = ['sh', '-c', script.replaceAll('$', '$$$$')]
  return { image: 'confluentinc/cp-kafka', command, ...attributes }
}
