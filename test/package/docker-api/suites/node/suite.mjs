// A user's tests with Testcontainers for Node. `kafkette containers` runs them.
import assert from 'node:assert/strict'
import { before, test } from 'node:test'
import { KafkaContainer } from '@testcontainers/kafka'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { GenericContainer, getContainerRuntimeClient, Network, Wait } from 'testcontainers'

const CONFLUENT_VERSION = '7.9.0'

// The library falls back to other engines, where these tests must not create containers.
before(async () => {
  assert.ok(process.env.DOCKER_HOST, 'DOCKER_HOST is not set')
  const client = await getContainerRuntimeClient()
  assert.equal(`unix://${client.container.dockerode.modem.socketPath}`, process.env.DOCKER_HOST)
})

test('module', async () => {
  await using container = await new KafkaContainer('confluentinc/cp-kafka:8.1.0').start()
  const kafka = connect(container)

  const created = await container.exec(
    'kafka-topics --bootstrap-server localhost:9092 --create --topic orders',
  )
  assert.equal(created.exitCode, 0, created.output)
  assert.match(created.stdout, /Created topic orders/)

  await produce(kafka, 'orders', 'first')
  assert.equal(await consumeFirst(kafka, 'orders'), 'first')
})

test('registry', async () => {
  await using network = await new Network().start()
  await using broker = await new GenericContainer('apache/kafka:4.1.0')
    .withNetwork(network)
    .withNetworkAliases('broker')
    .withEnvironment({
      KAFKA_NODE_ID: '1',
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://broker:9092',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@broker:9093',
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
    })
    .withWaitStrategy(Wait.forLogMessage(/Kafka Server started/))
    .start()
  await using registry = await new GenericContainer(
    `confluentinc/cp-schema-registry:${CONFLUENT_VERSION}`,
  )
    .withNetwork(network)
    .withExposedPorts(8081)
    .withEnvironment({
      SCHEMA_REGISTRY_HOST_NAME: 'registry',
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'broker:9092',
    })
    .withWaitStrategy(Wait.forHttp('/subjects', 8081))
    .start()

  const url = `http://${registry.getHost()}:${registry.getMappedPort(8081)}`
  const response = await fetch(`${url}/subjects/orders-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  })
  assert.equal((await response.json()).id, 1)

  const topics = await broker.exec(
    '/opt/kafka/bin/kafka-topics.sh --bootstrap-server broker:9092 --list',
  )
  assert.match(topics.stdout, /^_schemas$/m)
})

function connect(container) {
  return new Kafka({
    brokers: [`${container.getHost()}:${container.getMappedPort(9093)}`],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30_000,
  })
}

async function produce(kafka, topic, value) {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  await producer.send({ topic, messages: [{ value }] })
  await producer.disconnect()
}

async function consumeFirst(kafka, topic) {
  const consumer = kafka.consumer({ groupId: 'readers', maxWaitTimeInMs: 100 })
  const first = Promise.withResolvers()

  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => first.resolve(String(message.value)) })

  const value = await first.promise
  await consumer.disconnect()
  return value
}
