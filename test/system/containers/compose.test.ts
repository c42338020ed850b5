import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { Kafka, logLevel, Partitioners, type KafkaConfig } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import { describeLogDirsApi } from '../../../src/wire/messages/35-describe-log-dirs.ts'
import { ask } from '../../support/client/raw-client.ts'
import {
  kraftService,
  projectFolder,
  type ProjectFiles,
} from '../../support/compose/project-folder.ts'
import { isAlive, kafkette } from '../../support/process/cli-process.ts'

interface Ready {
  readonly bootstrapServers: string
  readonly connectUrl?: string
  readonly schemaRegistryUrl?: string
  readonly services: readonly { readonly pid: number }[]
}

const SAMPLES = join(import.meta.dirname, '../../vectors/compose')
const PUBLISHED = /(?<=')\d+(?=:\d+')/g

/** A plugin runs in a thread. This one names its topic after the host that served its request. */
const PLUGIN = `
  import { defineConfig, sourceRecord, STRING_SCHEMA } from '${new URL('../../../connect/plugin-api.ts', import.meta.url).href}'
  export default {
    kind: 'source', className: 'ShopSource', version: '1', config: defineConfig({}),
    create: () => ({ start() {}, taskConfigs: () => [{}] }),
    createTask() {
      let context
      return {
        start: (_, given) => void (context = given),
        async poll() {
          await context.sleep(100)
          const value = await (await fetch('http://shop/')).text()
          return [sourceRecord({ topic: 'from-' + value, value, valueSchema: STRING_SCHEMA })]
        },
        stop() {},
      }
    },
  }`

function compose(files: ProjectFiles, ...args: string[]) {
  const folder = projectFolder(files)
  const cli = kafkette('compose', '-f', join(folder, 'compose.yaml'), ...args)
  onTestFinished(() => cli.stop())
  return { cli, folder }
}

async function start(files: ProjectFiles, ...args: string[]) {
  const { cli, folder } = compose(files, '--json', ...args)
  return { cli, folder, ready: JSON.parse((await cli.text(/.*\n/))[0]) as Ready }
}

function clientOf({ bootstrapServers }: Ready, more: Partial<KafkaConfig> = {}) {
  const brokers = bootstrapServers.split(',')
  return new Kafka({ brokers, logLevel: logLevel.NOTHING, connectionTimeout: 20_000, ...more })
}

async function listTopics(kafka: Kafka) {
  const admin = kafka.admin()
  return admin.listTopics().finally(() => admin.disconnect())
}

async function produceAndConsume(kafka: Kafka) {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  const consumer = kafka.consumer({ groupId: 'g', maxWaitTimeInMs: 20 })
  const { promise, resolve } = Promise.withResolvers<string>()
  try {
    await producer.connect()
    await producer.send({ topic: 'probe', messages: [{ value: 'hello' }] })
    await consumer.subscribe({ topic: 'probe', fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message }) => resolve(String(message.value)) })
    return await promise
  } finally {
    await Promise.all([producer.disconnect(), consumer.disconnect()])
  }
}

/** A port that the text already has would be replaced again, or collide with another listener. */
async function findPortOutside(text: string): Promise<string> {
  const port = String(await findFreePort())
  return text.includes(port) ? findPortOutside(text) : port
}

/** Moves the published ports, because suites run in parallel. */
async function withFreePorts(sample: string) {
  let text = readFileSync(join(SAMPLES, sample), 'utf8')
  const ports: string[] = []
  for (const old of text.match(PUBLISHED) ?? []) {
    ports.push(await findPortOutside(text))
    const uses = new RegExp(`(?<=')${old}(?=[:'])|(?<=(localhost|127.0.0.1):)${old}\\b`, 'g')
    // Confluent's image listens on the ports that it advertises, unless it has listeners of its own.
    const isDerived = text.includes('cp-kafka') && !text.includes('KAFKA_LISTENERS')
    text = text.replaceAll(isDerived ? new RegExp(`\\b${old}\\b`, 'g') : uses, ports.at(-1)!)
  }
  return { text, ports }
}

it.each(readdirSync(SAMPLES))('serves every published port of %s', async (sample) => {
  const { text, ports } = await withFreePorts(sample)
  const noDelay = { environment: { KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0 } }
  const override = /cp-kafka:5|wurstmeister/.test(text) ? { services: { queue: noDelay } } : {}
  const { cli, ready } = await start({
    'compose.yaml': `${text}\n---\n${JSON.stringify(override)}`,
  })
  const { bootstrapServers, connectUrl, schemaRegistryUrl } = ready
  const served = [bootstrapServers, connectUrl, schemaRegistryUrl].join().match(/(?<=:)\d+/g)
  expect(served?.toSorted()).toEqual(ports.toSorted())
  expect(await produceAndConsume(clientOf(ready))).toBe('hello')
  const urls = [
    connectUrl && `${connectUrl}/connectors`,
    schemaRegistryUrl && `${schemaRegistryUrl}/subjects`,
  ]
  for (const url of urls.filter((each) => each !== undefined)) {
    expect(await (await fetch(url)).json()).toEqual([])
  }
  const topics = text.includes('KAFKA_CREATE_TOPICS') ? ['orders', 'customers'] : []
  expect(await listTopics(clientOf(ready))).toEqual(expect.arrayContaining(['probe', ...topics]))
  await cli.stop()
  expect(await cli.exited).toMatchObject({ code: 0 })
  expect(ready.services.filter(({ pid }) => isAlive(pid))).toEqual([])
})

it('lets a mounted connector reach a skipped service and the registry by name', async () => {
  const port = await findFreePort()
  const shop = createServer((request, response) => response.end(request.headers.host))
  await once(shop.listen(port, '127.0.0.1'), 'listening')
  onTestFinished(() => void shop.close())
  const { text } = await withFreePorts('confluent-kraft-stack.yaml')
  const services = {
    shop: { image: 'nginx', ports: [`${port}:80`] },
    worker: { volumes: ['./plugins:/plugins'], environment: { CONNECT_PLUGIN_PATH: '/plugins' } },
  }
  const { ready } = await start({
    'compose.yaml': `${text}\n---\n${JSON.stringify({ services })}`,
    'plugins/shop.mjs': PLUGIN,
  })
  const response = await fetch(`${ready.connectUrl}/connectors/shop/config`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ 'connector.class': 'ShopSource' }),
  })
  expect(await response.json()).toMatchObject({ name: 'shop' })
  const subjects = async () => (await fetch(`${ready.schemaRegistryUrl}/subjects`)).json()
  await expect.poll(subjects).toEqual(['from-shop-value'])
})

it('enforces a mounted JAAS file, and keeps data in --data-dir', async () => {
  const environment = {
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
      'INSIDE:SASL_PLAINTEXT,OUTSIDE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
    KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'PLAIN',
    KAFKA_OPTS: '-Djava.security.auth.login.config=/etc/jaas.conf',
  }
  const kafka = kraftService(await findFreePort(), environment, {
    volumes: ['./jaas:/etc/jaas.conf'],
  })
  const init = {
    image: 'apache/kafka',
    command:
      '/opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:19092 --command-config /client --create --topic orders',
    volumes: ['./client:/client'],
  }
  const files = {
    'compose.yaml': { services: { kafka, init } },
    client: `security.protocol=SASL_PLAINTEXT
      sasl.mechanism=PLAIN
      sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="s3cret";`,
    jaas: `KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required
      username="admin" password="s3cret" user_admin="s3cret"; };`,
  }
  const data = ['--data-dir', projectFolder({})]
  const first = await start(files, ...data)
  const topics = (password: string) =>
    listTopics(
      clientOf(first.ready, {
        sasl: { mechanism: 'plain', username: 'admin', password },
        retry: { retries: 0 },
      }),
    )
  await expect(topics('wrong')).rejects.toThrow(/authentication failed/i)
  await first.cli.stop()
  expect(first.cli.output).not.toContain('s3cret')
  const { cli, ready } = await start(files, '--skip', 'init', ...data)
  expect(await topics('s3cret')).toEqual(['orders'])
  cli.kill()
  await expect.poll(() => ready.services.filter(({ pid }) => isAlive(pid))).toEqual([])
})

it("runs a command with the addresses, and none of the services' commands", async () => {
  const port = await findFreePort()
  const marker = join(projectFolder({}), 'executed')
  const services = {
    kafka: kraftService(port),
    app: { image: 'alpine', command: ['touch', marker] },
  }
  const code = 'console.log(process.env.KAFKA_BOOTSTRAP_SERVERS); process.exitCode = 7'
  const { cli } = compose(
    { 'compose.yaml': { services } },
    'kafka',
    'app',
    '--',
    process.execPath,
    '-e',
    code,
  )
  expect(await cli.end()).toMatchObject({ code: 7, stdout: `localhost:${port}\n` })
  expect(cli.stderr).toMatch(
    /run +kafka +node 1.*\n +running as Kafka 4\.0, .*\nskip +app +not a broker/,
  )
  expect(existsSync(marker)).toBe(false)
})

it('gives up at the timeout, and stops on a signal while it starts', async () => {
  const stuck = async () => {
    const denied = {
      KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    }
    return { 'compose.yaml': { services: { kafka: kraftService(await findFreePort(), denied) } } }
  }
  const late = compose(await stuck(), '--timeout', '100ms').cli
  const interrupted = compose(await stuck()).cli
  await interrupted.text(/run +kafka/, 'stderr')
  interrupted.kill('SIGINT')
  expect(await interrupted.end()).toMatchObject({ code: 0, stdout: '' })
  expect(await late.end()).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('did not become ready in 100 ms'),
  })
})

it('names the service whose port is in use, or whose setting is invalid', async () => {
  const port = await findFreePort()
  const taken = createServer().listen(port, '127.0.0.1')
  onTestFinished(() => void taken.close())
  const invalid = kraftService(await findFreePort(), {
    KAFKA_AUTHORIZER_CLASS_NAME: 'com.example.Own',
  })
  const [busy, insecure] = await Promise.all(
    [kraftService(port), invalid].map((kafka) =>
      compose({ 'compose.yaml': { services: { kafka } } }).cli.end(),
    ),
  )
  expect(busy).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`kafka: cannot publish port ${port}`),
  })
  expect(insecure).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/kafkette: kafka: .*authorizer/),
  })
})

it("starts with --lenient, and describes the container's log directory", async () => {
  const kafka = kraftService(await findFreePort('127.0.0.1'), {
    KAFKA_LOG_DIRS: '/var/lib/kafka/data',
    KAFKA_LISTENERS: 'INSIDE://:19092,OUTSIDE://:9092,LOGIN://:9094,CONTROLLER://:9093',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
      'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    KAFKA_SASL_ENABLED_MECHANISMS: 'OAUTHBEARER',
    KAFKA_SASL_OAUTHBEARER_EXPECTED_AUDIENCE: 'shop',
    KAFKA_LISTENER_NAME_LOGIN_OAUTHBEARER_SASL_JAAS_CONFIG:
      'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
  })
  const { ready } = await start({ 'compose.yaml': { services: { kafka } } }, '--lenient')
  const [host = '', port] = ready.bootstrapServers.split(':')

  const { results } = await ask({ host, port: Number(port) }, describeLogDirsApi, 2, {
    topics: null,
  })

  expect(results.map(({ logDir }) => logDir)).toEqual(['/var/lib/kafka/data'])
})
