// `kafkette/testcontainers`, which runs `kafkette compose` in a child process.
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { KafkaConfig } from 'kafkajs'
import { KafkaContainer, type StartedKafkaContainer } from 'kafkette/testcontainers'
import { expect, it } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import { kafkaOf } from '../../support/client/kafkajs.ts'
import { projectFolder } from '../../support/compose/project-folder.ts'
import { TEST_CERTIFICATE, TEST_STORE } from '../../support/ports/test-certificate.ts'
import { recordWarnings } from '../../support/process/process-warnings.ts'

async function produce(
  container: StartedKafkaContainer,
  port: number,
  config?: Partial<KafkaConfig>,
) {
  const bootstrapServers = `${container.getHost()}:${container.getMappedPort(port)}`
  const producer = kafkaOf({ bootstrapServers }, config).producer()
  try {
    await producer.connect()
    return await producer.send({
      topic: 'orders',
      messages: [{ value: 'two books', partition: 2 }],
    })
  } finally {
    await producer.disconnect()
  }
}

it('applies the variables, runs tools, and keeps its data and port across a restart', async () => {
  const warnings = recordWarnings()
  const host = await findFreePort()
  const define = () =>
    new KafkaContainer('confluentinc/cp-kafka:7.9.1')
      .withExposedPorts({ container: 9093, host })
      .withEnvironment({ KAFKA_NUM_PARTITIONS: '3', KAFKA_NO_SUCH: '$1' })
      // Kafka 4 requires 1 MiB.
      .withEnvironment({ KAFKA_LOG_SEGMENT_BYTES: '4096' })
      .withReuse()
  await using container = await define().start()
  expect(warnings).toEqual([
    expect.stringContaining('ignores withReuse'),
    expect.stringMatching(/no.such/i),
  ])
  expect([container.getFirstMappedPort(), container.getMappedPort('9093/tcp')]).toEqual([
    host,
    host,
  ])
  expect(() => container.getMappedPort(1234)).toThrow('No port binding found')
  const create = 'kafka-topics --bootstrap-server localhost:9092 --create --topic orders'
  expect(await container.exec(['sh', '-c', create])).toMatchObject({ exitCode: 0 })
  const addUser = `kafka-configs --zookeeper localhost:2181 --alter --entity-type users --entity-name $NAME \\
    --add-config SCRAM-SHA-256=[password=lamp] && echo $KAFKA_NUM_PARTITIONS`
  expect(await container.exec(['sh', '-c', addUser], { env: { NAME: 'ada' } })).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/ada.*\n3\n$/),
  })
  await expect(container.exec('java -version')).rejects.toThrow('cannot run java')
  expect(await produce(container, 9093)).toMatchObject([{ baseOffset: '0' }])

  expect(await define().start()).toBe(container)
  await container.restart()
  expect(await produce(container, 9093)).toMatchObject([{ baseOffset: '1' }])
  const logs = await container.logs()
  expect((await container.stop()).getId()).toBe(container.getId())
  expect(await text(logs)).toMatch(/running as Kafka 3\.9.*\[KafkaServer id=1\] started/s)
  await expect(produce(container, 9093, { retry: { retries: 0 } })).rejects.toThrow('Connection')
})

it("still runs a tool with a file of this machine, or with the container's published port", async () => {
  const warnings = recordWarnings()
  const file = join(projectFolder({ 'client.properties': 'client.id=host' }), 'client.properties')
  await using container = await new KafkaContainer('confluentinc/cp-kafka:7.9.1').start()
  const published = `localhost:${container.getMappedPort(9093)}`

  const create = `kafka-topics --bootstrap-server ${published} --create --topic orders`
  expect(await container.exec(create)).toMatchObject({ exitCode: 0 })
  expect(warnings).toEqual([])

  const list = ['kafka-topics', '--bootstrap-server', 'localhost:9092', '--list']
  expect(await container.exec([...list, '--command-config', file])).toMatchObject({
    exitCode: 0,
    stdout: 'orders\n',
  })
  expect(warnings).toEqual([expect.stringContaining('use withCopyFilesToContainer')])
})

it('requires TLS and the SCRAM user on its secure listener', async () => {
  const password = 'a$b, =[c]'
  await using container = await new KafkaContainer('confluentinc/cp-kafka:8.0.0')
    // This release has no API that creates SCRAM users.
    .withProtocol('2.6')
    .withSaslSslListener({
      port: 9096,
      sasl: { mechanism: 'SCRAM-SHA-512', user: { name: 'shop', password } },
      keystore: {
        content: Readable.from([Buffer.from(TEST_STORE, 'base64')]),
        passphrase: 'secret',
      },
    })
    .withEnvironment({ KAFKA_NUM_PARTITIONS: '3' })
    .start()
  const login = (given: string): Partial<KafkaConfig> => ({
    ssl: { ca: TEST_CERTIFICATE },
    sasl: { mechanism: 'scram-sha-512', username: 'shop', password: given },
  })
  expect(await produce(container, 9096, login(password))).toHaveLength(1)
  const wrong = { ...login('wrong'), retry: { retries: 0 } }
  await expect(produce(container, 9096, wrong)).rejects.toThrow(/authentication failed/i)
})

it('does not start without a requested security check', async () => {
  const container = new KafkaContainer().withEnvironment({ KAFKA_AUTHORIZER_CLASS_NAME: 'my.Own' })
  await expect(container.start()).rejects.toThrow('my.Own')
})
