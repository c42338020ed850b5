// A user's tests with the KafkaContainer of the module in CLASS_MODULE.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { test } from 'node:test'
import { Kafka, logLevel } from 'kafkajs'

const { CLASS_MODULE, DOCKER_HOST } = process.env
// Without the variable, the real class would use this machine's engine.
assert.ok(CLASS_MODULE.startsWith('kafkette') || DOCKER_HOST, 'DOCKER_HOST is not set')
const { KafkaContainer } = await import(CLASS_MODULE)

const IMAGE = 'confluentinc/cp-kafka:7.9.1'
const PLAIN_MODULE =
  'org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="a$b";'
const login = (password) => ({ sasl: { mechanism: 'plain', username: 'shop', password } })

test('SASL with a copied JAAS file, and the log', async () => {
  await using container = await new KafkaContainer(IMAGE)
    .withCopyContentToContainer([
      { content: `KafkaServer { ${PLAIN_MODULE} };`, target: '/etc/kafka/jaas.conf' },
    ])
    .withEnvironment({
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'BROKER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
      KAFKA_OPTS: '-Djava.security.auth.login.config=/etc/kafka/jaas.conf',
      KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
    })
    .start()

  assert.deepEqual(await listBrokers(container, login('a$b')), [brokerOf(container)])
  await assert.rejects(listBrokers(container, login('wrong')), /authentication failed/i)

  for await (const line of createInterface(await container.logs()))
    if (line.includes('[KafkaServer id=1] started')) return
  assert.fail('The log has no start-up line')
})

test('TLS with a copied key store', async () => {
  await using container = await new KafkaContainer(IMAGE)
    .withKraft()
    .withCopyFilesToContainer([{ source: 'secrets/store.p12', target: '/etc/kafka/store.p12' }])
    .withEnvironment({
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'BROKER:PLAINTEXT,PLAINTEXT:SSL',
      KAFKA_SSL_KEYSTORE_LOCATION: '/etc/kafka/store.p12',
      KAFKA_SSL_KEYSTORE_PASSWORD: 'secret',
      KAFKA_SSL_KEYSTORE_TYPE: 'PKCS12',
    })
    .start()

  const ssl = { ca: readFileSync('secrets/certificate.pem') }
  assert.deepEqual(await listBrokers(container, { ssl }), [brokerOf(container)])
  await assert.rejects(listBrokers(container, { ssl: true }), /self.signed/)
})

test("a subclass that changes a listener's protocol", async () => {
  class SaslContainer extends KafkaContainer {
    async beforeContainerCreated() {
      await super.beforeContainerCreated()
      const map = this.environment.KAFKA_LISTENER_SECURITY_PROTOCOL_MAP
      this.withEnvironment({
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: map.replace('PLAINTEXT:', 'PLAINTEXT:SASL_'),
        KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG: PLAIN_MODULE,
        KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
      })
    }
  }
  await using container = await new SaslContainer(IMAGE).withKraft().start()

  assert.deepEqual(await listBrokers(container, login('a$b')), [brokerOf(container)])
})

function brokerOf(container) {
  return { nodeId: 1, host: container.getHost(), port: container.getMappedPort(9093) }
}

async function listBrokers(container, config) {
  const { host, port } = brokerOf(container)
  const admin = new Kafka({
    brokers: [`${host}:${port}`],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30_000,
    retry: { retries: 0 },
    ...config,
  }).admin({ retry: { retries: 0 } })

  try {
    await admin.connect()
    return (await admin.describeCluster()).brokers
  } finally {
    await admin.disconnect()
  }
}
