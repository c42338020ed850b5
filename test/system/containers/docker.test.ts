// Runs the Dockerfile's entry point and health check without a Docker engine.
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { Admin } from '../../../src/client/index.ts'
import { toolPorts } from '../../../cli/tool-ports.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { CliProcess, MAIN } from '../../support/process/cli-process.ts'
import { eventually } from '../../support/eventually.ts'
import { CLUSTER_ID, ServerFolder } from '../../support/process/server-files.ts'

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))
const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
const freePort = (): Promise<number> => findFreePort('127.0.0.1')

function run(instruction: string, env: NodeJS.ProcessEnv, ...args: string[]): CliProcess {
  const pattern = new RegExp(`^${instruction} .*"/opt/kafkette/(.+)"`, 'm')
  const script = pattern.exec(readFileSync(join(ROOT, 'Dockerfile'), 'utf8'))![1]!
  return new CliProcess(join(ROOT, 'bindings/docker', script), args, env)
}

async function containerEnv({ path }: ServerFolder): Promise<NodeJS.ProcessEnv> {
  writeFileSync(join(path, 'kafkette'), `#!/bin/sh\nexec node "${MAIN}" "$@"\n`, { mode: 0o755 })
  return {
    PATH: `${path}:${dirname(process.execPath)}:${process.env['PATH']}`,
    TMPDIR: path,
    KAFKETTE_CONTROL_PORT: String(await freePort()),
  }
}

/** Creates the image's links in the folder. */
function install({ path }: ServerFolder): void {
  execFileSync(join(ROOT, 'bindings/docker/install.sh'), [path])
}

/** The topics that a SCRAM user may see, with their partition counts. */
async function listTopics(port: number, name: string, password: string): Promise<object> {
  const settings = {
    'bootstrap.servers': `127.0.0.1:${port}`,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'SCRAM-SHA-256',
    'sasl.jaas.config': `${SCRAM_MODULE} username="${name}" password="${password}";`,
  }
  const admin = new Admin(settings, toolPorts(expect.unreachable))
  try {
    const names = (await admin.listTopics()).map((topic) => topic.name)
    const topics = await admin.topics.describeByMetadata(names)
    return Object.fromEntries(topics.map((topic) => [topic.name, topic.partitions.length]))
  } finally {
    await admin.close()
  }
}

describe.skipIf(process.platform === 'win32')('the image', () => {
  it('passes flags and variables to start, and prints the bind addresses', async () => {
    using folder = new ServerFolder()
    const env = { ...(await containerEnv(folder)), CLUSTER_ID, KAFKA_NUM_PARTITIONS: '5' }
    const port = await freePort()
    await using image = run('ENTRYPOINT', env, '--port', '0', '--connect-port', String(port))
    await image.text(/Ctrl-C/)
    expect(image.stdout).toContain(`cluster ${CLUSTER_ID}`)
    expect(image.stdout).toContain(`Connect at http://127.0.0.1:${port} (listening on 0.0.0.0)`)
    expect(image.stdout).toMatch(/control API at \S+ \(listening on 0\.0\.0\.0\)/)
    expect(image.stdout).toContain('from KAFKA_* variables: num.partitions')
    expect((await run('HEALTHCHECK', env).end()).code).toBe(0)
    image.kill('SIGTERM')
    expect((await image.end()).code).toBe(0)
  })

  it('runs a controller and a broker from the variables of apache/kafka', async () => {
    using first = new ServerFolder()
    using second = new ServerFolder()
    const [quorum, port] = [await freePort(), await freePort()]
    const common = {
      KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: `1@localhost:${quorum}`,
      KAFKA_BROKER_HEARTBEAT_INTERVAL_MS: '100',
      KAFKA_NUM_PARTITIONS: '5',
    }
    const env = {
      ...common,
      ...(await containerEnv(second)),
      KAFKA_NODE_ID: '2',
      KAFKA_PROCESS_ROLES: 'broker',
      KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://localhost:${port}`,
      KAFKA_LOG_DIRS: join(second.path, 'data'),
    }
    await using broker = run('ENTRYPOINT', env)
    expect((await run('HEALTHCHECK', env).end()).code).toBe(1)
    await using controller = run('ENTRYPOINT', {
      ...common,
      ...(await containerEnv(first)),
      KAFKA_NODE_ID: '1',
      KAFKA_PROCESS_ROLES: 'controller',
      KAFKA_LISTENERS: `CONTROLLER://:${quorum}`,
      KAFKA_LOG_DIRS: join(first.path, 'data'),
      KAFKA_LOG4J_ROOT_LOGLEVEL: 'INFO',
    })
    await Promise.all([controller.text(/^ready/), broker.text(/^ready/)])
    expect((await run('HEALTHCHECK', env).end()).code).toBe(0)

    install(second)
    const topics = join(second.path, 'opt/kafka/bin/kafka-topics.sh')
    const args = ['--bootstrap-server', `localhost:${port}`, '--create', '--topic', 'orders']
    expect((await new CliProcess(topics, args, env).end()).stdout).toBe('Created topic orders.\n')
    await controller.text(/Topic created topic=orders/, 'stderr')
    await eventually(() => expect(readdirSync(env.KAFKA_LOG_DIRS)).toContain('orders-4'))
  })

  it.each<[string, NodeJS.ProcessEnv, string[]?]>([
    ['server', { KAFKA_CFG_PROCESS_ROLES: 'broker' }],
    ['server', { KAFKA_ZOOKEEPER_CONNECT: 'zk' }],
    ['server', { BROKER_ID: '1', CLUSTER_ID }, ['start']],
    ['server', {}, ['start', '--smp 1']],
    ['connect-distributed', { CONFIG_STORAGE_TOPIC: 'c', BOOTSTRAP_SERVERS: 'k:1' }, ['start']],
    ['schema-registry', { SCHEMA_REGISTRY_KAFKA_BROKERS: 'PLAINTEXT://k:1' }],
    ['start', { KAFKA_NUM_PARTITIONS: '2', SCHEMA_REGISTRY_URL: 'u', NODE_ID: '1' }],
    ['start', { KAFKA_LISTENERS: 'A://:1' }, ['start', '--brokers', '3']],
  ])('chooses %s for %j %j', async (command, variables, args = []) => {
    using folder = new ServerFolder()
    const env = { ...(await containerEnv(folder)), ...variables }
    writeFileSync(join(folder.path, 'kafkette'), '#!/bin/sh\necho "$1"\n')
    expect((await run('ENTRYPOINT', env, ...args).end()).stdout).toBe(`${command}\n`)
  })

  it("runs Testcontainers' starter script for a secured ZooKeeper-mode broker", async () => {
    using folder = new ServerFolder()
    install(folder)
    const [port, steps] = [await freePort(), join(folder.path, 'etc/confluent/docker')]
    const users = ['admin', 'guest'].map(
      (name) => `--add-scram "SCRAM-SHA-256=[name=${name},password=pw]"`,
    )
    const [script, jaas] = [join(folder.path, 'start.sh'), join(folder.path, 'jaas.conf')]
    writeFileSync(jaas, `KafkaServer {\n  ${SCRAM_MODULE} username="admin" password="pw";\n};\n`)
    const lines = [
      `set -e; . ${steps}/bash-config`,
      `export KAFKA_ADVERTISED_LISTENERS=SASL_PLAINTEXT://127.0.0.1:${port}`,
      `echo 'kafka-storage format -c /etc/kafka/kafka.properties ${users.join(' ')}' >> ${steps}/configure`,
      `${steps}/configure; exec ${steps}/launch`,
    ]
    writeFileSync(script, lines.join('\n'))
    await using broker = new CliProcess(script, [], {
      ...(await containerEnv(folder)),
      KAFKA_BROKER_ID: '7',
      KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181',
      KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'SCRAM-SHA-256',
      KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer',
      KAFKA_SUPER_USERS: 'User:admin',
      KAFKA_OPTS: `-Djava.security.auth.login.config=${jaas}`,
      KAFKA_CREATE_TOPICS: 'orders:3:1,big:1:2',
      KAFKA_LOG_DIRS: join(folder.path, 'data'),
    })
    await broker.text(
      /from RECOVERY to RUNNING[^]*Kafka Server started.*\n.*\[KafkaServer id=7\] started/,
    )
    expect(await listTopics(port, 'admin', 'pw')).toEqual({ orders: 3 })
    expect(await listTopics(port, 'guest', 'pw')).toEqual({})
    await expect(listTopics(port, 'admin', 'wrong')).rejects.toThrow(/authentication/i)
    await broker.text(/each forms a separate cluster[^]*Cannot create topic "big"/, 'stderr')
  })

  it("runs Redpanda's command, and a worker and a registry from their variables", async () => {
    using first = new ServerFolder()
    using second = new ServerFolder()
    using third = new ServerFolder()
    const [kafka, builtIn, rest, schemas] = await Promise.all([0, 1, 2, 3].map(freePort))
    await using broker = run(
      'ENTRYPOINT',
      await containerEnv(first),
      ...['server', '--override', `log.dirs=${join(first.path, 'data')}`, '--container', '--'],
      ...['redpanda', 'start', `--kafka-addr 127.0.0.1:${kafka}`],
      `--schema-registry-addr 127.0.0.1:${builtIn}`,
    )
    await broker.text(/Successfully started Redpanda!/, 'stderr')
    const workerEnv = {
      ...(await containerEnv(second)),
      BOOTSTRAP_SERVERS: `127.0.0.1:${kafka}`,
      CONFIG_STORAGE_TOPIC: 'configs',
      OFFSET_STORAGE_TOPIC: 'offsets',
      REST_HOST_NAME: '127.0.0.1',
      REST_PORT: String(rest),
    }
    const registryEnv = {
      ...(await containerEnv(third)),
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: `PLAINTEXT://127.0.0.1:${kafka}`,
      SCHEMA_REGISTRY_KAFKASTORE_TOPIC: 'other-schemas',
      SCHEMA_REGISTRY_SCHEMA_REGISTRY_GROUP_ID: 'other',
      SCHEMA_REGISTRY_LISTENERS: `http://127.0.0.1:${schemas}`,
    }
    await using worker = run('ENTRYPOINT', workerEnv)
    await using registry = run('ENTRYPOINT', registryEnv)
    await worker.text(/Kafka Connect started[^]*Finished starting connectors and tasks/)
    await registry.text(/Server started, listening for requests/)
    for (const path of [`${builtIn}/subjects`, `${rest}/connectors`, `${schemas}/subjects`]) {
      expect(await (await fetch(`http://127.0.0.1:${path}`)).json()).toEqual([])
    }
    for (const env of [workerEnv, registryEnv]) {
      expect((await run('HEALTHCHECK', env).end()).code).toBe(0)
    }
  })
})
