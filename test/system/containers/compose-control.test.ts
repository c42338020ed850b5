import { createServer } from 'node:http'
import { join } from 'node:path'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import {
  kraftService,
  projectFolder,
  REGISTRY_AND_CONNECT,
} from '../../support/compose/project-folder.ts'
import { isAlive, kafkette } from '../../support/process/cli-process.ts'
import { readReplay } from '../../support/replay-file.ts'

const TOKEN = 'open-sesame'

interface Ready {
  readonly bootstrapServers: string
  readonly controlUrl: string
  readonly dashboardUrl?: string
  readonly schemaRegistryUrl: string
  readonly services: readonly { readonly name: string; readonly pid: number }[]
}

function compose(services: object, ...args: string[]) {
  const cli = kafkette(
    'compose',
    '-f',
    join(projectFolder({ 'compose.yaml': { services } }), 'compose.yaml'),
    ...args,
  )
  onTestFinished(() => cli.stop())
  return cli
}

async function start(services: object, ...args: string[]) {
  const cli = compose(services, '--json', '--control-port', '0', ...args)
  const ready = JSON.parse((await cli.text(/.*\n/))[0]) as Ready
  return { cli, ready, call: callerOf(ready.controlUrl) }
}

/** A call rejects with the body of an error response. */
function callerOf(url: string | undefined) {
  return async (call: string, body?: object) => {
    const [method, path] = call.split(' ')
    const headers = {
      authorization: `Bearer ${TOKEN}`,
      ...(body && { 'content-type': 'application/json' }),
    }
    const response = await fetch(`${url}${path}`, { method, headers, body: JSON.stringify(body) })
    if (!response.ok) throw new Error(await response.text())
    return response.json()
  }
}

it('injects faults into a secured cluster with a separate controller', async () => {
  const common = {
    KAFKA_CONTROLLER_QUORUM_VOTERS: '9@quorum:9093',
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    KAFKA_SUPER_USERS: 'User:ANONYMOUS',
  }
  const broker = async (id: number) => {
    const port = await findFreePort()
    return kraftService(port, {
      ...common,
      KAFKA_NODE_ID: id,
      KAFKA_PROCESS_ROLES: 'broker',
      KAFKA_LISTENERS: 'INSIDE://:19092,OUTSIDE://:9092',
      KAFKA_ADVERTISED_LISTENERS: `INSIDE://b${id}:19092,OUTSIDE://localhost:${port}`,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
        'INSIDE:PLAINTEXT,OUTSIDE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
      KAFKA_LISTENER_NAME_OUTSIDE_PLAIN_SASL_JAAS_CONFIG:
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="$${env:SHOP_PASSWORD}";',
      KAFKA_CONFIG_PROVIDERS: 'env',
      KAFKA_CONFIG_PROVIDERS_ENV_CLASS:
        'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
      KAFKA_REPLICA_LAG_TIME_MAX_MS: 1000,
      SHOP_PASSWORD: 's3cret',
    })
  }
  const quorum = {
    image: 'apache/kafka:4.0.0',
    environment: {
      ...common,
      KAFKA_NODE_ID: 9,
      KAFKA_PROCESS_ROLES: 'controller',
      KAFKA_LISTENERS: 'CONTROLLER://:9093',
    },
  }
  const ui = { image: 'kafbat/kafka-ui', ports: [`${await findFreePort()}:8080`] }
  const tokenFile = join(projectFolder({ token: TOKEN }), 'token')
  const { cli, ready, call } = await start(
    { quorum, b0: await broker(0), b20: await broker(20), ui },
    '--token-file',
    tokenFile,
  )

  expect((await fetch(`${ready.controlUrl}/brokers`)).status).toBe(401)
  expect((await fetch(`${ready.dashboardUrl}/control/brokers`)).status).toBe(401)
  expect(await callerOf(ready.dashboardUrl)('GET /control/brokers')).toMatchObject([
    { id: 0, pid: ready.services[1]?.pid },
    { id: 20, pid: ready.services[2]?.pid },
  ])
  for (const route of [
    'POST /reset',
    'POST /forks',
    'POST /brokers',
    'GET /clients/java',
    'GET /connect',
  ]) {
    await expect(call(route)).rejects.toThrow('is not available for this Compose project')
  }

  await call('PUT /topics/orders', { replicationFactor: 2 })
  await call('POST /acls/add', { acls: [{ user: 'shop', allow: 'WRITE', topic: 'orders' }] })
  await call('POST /faults', { api: 'Produce', disconnect: true, applied: true })
  const producer = new Kafka({
    brokers: ready.bootstrapServers.split(','),
    sasl: { mechanism: 'plain', username: 'shop', password: 's3cret' },
    logLevel: logLevel.NOTHING,
    connectionTimeout: 20_000,
  }).producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
  await producer.disconnect()
  expect(await call('GET /topics/orders/records?count=2')).toMatchObject([
    { value: 'a' },
    { value: 'a' },
  ])
  await expect(call('POST /check/noDuplicates', {})).rejects.toThrow('orders')

  // Both brokers advertise port 19092 to each other.
  const partition = { topic: 'orders', partition: 0, timeoutMs: 30_000 }
  await call('POST /cuts', { between: [0, 20] })
  await call('POST /topics/orders/records', { records: ['b'] })
  expect(await call('POST /until/isr', { ...partition, size: 1 })).toHaveLength(1)
  await call('POST /endFaults')

  await call('POST /brokers/9/kill')
  expect(isAlive(ready.services[0]!.pid)).toBe(false)
  const { pid } = (await call('POST /brokers/9/start')) as { pid: number }
  await call('POST /until/isr', { ...partition, size: 2 })
  await call('POST /check/noAckedLoss')

  await call('POST /brokers/20/pause')
  await cli.stop()
  expect([pid, ...ready.services.map((each) => each.pid)].filter(isAlive)).toEqual([])
})

it("shows the project's Connect and registry on the port of its UI", async () => {
  const port = await findFreePort()
  const busy = await findFreePort()
  const other = createServer().listen(busy, '127.0.0.1')
  onTestFinished(() => void other.close())
  const { cli, ready, call } = await start({
    kafka: kraftService(await findFreePort()),
    ...REGISTRY_AND_CONNECT,
    kafdrop: { image: 'obsidiandynamics/kafdrop', ports: [`${busy}:9000`] },
    ui: { image: 'provectuslabs/kafka-ui:latest', ports: [`${port}:8080`] },
  })
  const dashboard = callerOf(ready.dashboardUrl)
  const registry = callerOf(ready.schemaRegistryUrl)
  expect(ready.dashboardUrl).toBe(`http://localhost:${port}`)
  await cli.text(new RegExp(`kafdrop.*warning.*port ${busy}`), 'stderr')

  // The worker keeps polling its own topics, but is not a client under test.
  const fetches = async () => ((await call('GET /requests?api=Fetch')) as unknown[]).length
  await expect.poll(fetches).toBeGreaterThan(await fetches())
  expect(await call('POST /diagnosis')).toMatchObject({
    text: expect.stringContaining('no client connected'),
  })

  await call('POST /topics/orders/records', {
    records: ['book'],
    valueSchema: { schema: '"string"' },
  })
  await call('POST /registry/instances/1/restart')
  expect(await call('GET /topics/orders/records?decode=true')).toMatchObject([{ decoded: 'book' }])
  expect(await dashboard('GET /api/subject?subject=orders-value')).toEqual({
    compatibility: 'BACKWARD',
    versions: [{ version: 1, id: 1, type: 'AVRO' }],
  })

  await call('POST /registry/faults', { error: 503 })
  await expect(registry('GET /subjects')).rejects.toThrow('503')
  await expect(
    registry('POST /subjects/orders-value/versions', { schema: '"int"' }),
  ).rejects.toThrow('409')
  expect(await call('POST /diagnosis')).toMatchObject({
    text: expect.stringContaining('incompatible'),
  })

  const file = join(projectFolder({ lines: 'first\n' }), 'lines')
  await call('PUT /connect/connectors/lines', {
    config: { 'connector.class': 'FileStreamSource', file, topic: 'lines' },
  })
  expect(await dashboard('GET /api/connectors')).toMatchObject([{ name: 'lines' }])
  await call('POST /connect/workers/1/kill')
  expect(isAlive(ready.services[2]!.pid)).toBe(false)
})

it('diagnoses a failed command on the cluster that it used, without the init services', async () => {
  const port = await findFreePort()
  const script = `kafka-topics.sh --bootstrap-server kafka:19092 --create --topic orders --config max.message.bytes=200
    kafka-topics.sh --bootstrap-server kafka:19092 --create --topic from-init --replication-factor 5
    echo seed | kafka-console-producer.sh --bootstrap-server kafka:19092 --topic seeded`
  const services = {
    unused: { image: 'apache/kafka:4.0.0' },
    kafka: kraftService(port),
    init: { image: 'bitnami/kafka:3.9', command: ['bash', '-c', script], depends_on: ['kafka'] },
    db: { image: 'postgres', environment: { POSTGRES_PASSWORD: 'hunter2-db' } },
  }
  const code = `
    const { Kafka } = require(process.argv[1])
    const producer = new Kafka({ brokers: ['localhost:${port}'], logLevel: 0 }).producer()
    const send = (value) => producer.send({ topic: 'orders', messages: [{ value }] })
    producer.connect().then(() => send('visible hunter2-db')).then(() => send('x'.repeat(500))).catch(() => process.exit(3))`
  const kafkajs = join(import.meta.dirname, '../../../node_modules/kafkajs')

  const { code: exitCode, stderr } = await compose(
    services,
    '--trace',
    projectFolder({}),
    '--',
    process.execPath,
    '-e',
    code,
    kafkajs,
  ).end()
  const diagnosis = stderr.slice(stderr.indexOf('Kafkette diagnosis:'))
  expect(exitCode).toBe(3)
  expect(diagnosis).toMatch(new RegExp(`^.*\\(cluster localhost:${port}\\)\n.*MESSAGE_TOO_LARGE`))
  expect(diagnosis).not.toMatch(/from-init|seeded|INVALID_REPLICATION_FACTOR/)

  const trace = JSON.stringify(readReplay(/trace: (.*)/.exec(diagnosis)![1]!))
  expect([trace.includes('visible [hidden]'), trace.includes('hunter2-db')]).toEqual([true, false])
})
