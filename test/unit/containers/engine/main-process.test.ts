// The command of a container, up to the point at which it would start a server's process.
import { setImmediate } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import type { Container } from '../../../../containers/engine/container.ts'
import type { Engine } from '../../../../containers/engine/engine.ts'
import { ContainerFiles } from '../../../../containers/model/container-files.ts'
import { offlineEngine } from '../../../support/compose/docker-client.ts'
import { kraftService } from '../../../support/compose/project-folder.ts'
import { launchOf, logOf, optionsOf, plainProject, runScript } from './plain-containers.ts'

const LAUNCH = '/etc/confluent/docker/run'
const BROKER = {
  KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
  KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092',
}

async function runZooKeeper(engine: Engine, environment = {}): Promise<Container> {
  const container = engine.create(
    optionsOf('zk', { image: 'confluentinc/cp-zookeeper:7.5.0', environment }),
  )
  await container.start()
  return container
}

describe('a command without a server', () => {
  it.each([0, 3])(
    'ends its container with its exit code %i, and leaves its output in the log',
    async (code) => {
      const { engine } = offlineEngine()
      const { container, exit } = await runScript(
        engine,
        `echo out; cat /tmp/missing; exit ${code}`,
      )

      expect(await exit).toBe(code)
      expect([logOf(container), logOf(container, 'stderr')]).toEqual([
        'out\n',
        expect.stringContaining('No such file'),
      ])
      expect([container.status, engine.rejections.size]).toEqual(['exited', 0])
    },
  )

  it.each(['sleep infinity', 'tail -f /dev/null'])(
    'keeps its container running with "%s"',
    async (script) => {
      const { engine } = offlineEngine()
      const { container } = await runScript(engine, script)
      await launchOf(container)

      expect(container.lifecycle.state).toBe('running')
    },
  )

  it('lets the start end while it sleeps, and is no failure when it is killed', async () => {
    const { engine } = offlineEngine()
    const { container, exit } = await runScript(engine, 'sleep 30; echo late')
    expect(container.lifecycle.state).toBe('launching')

    await container.stop(0)

    expect(await exit).toBe(137)
    expect([container.log.entries, engine.rejections.size]).toEqual([[], 0])
  })

  it('finds its files again after a restart', async () => {
    const { engine } = offlineEngine()
    const { container } = await runScript(
      engine,
      'echo run >> /runs; wc -l < /runs; sleep infinity',
    )
    await container.restart(0)

    expect(logOf(container)).toBe('1\n2\n')
  })
})

describe('a command that cannot run exactly', () => {
  it.each([
    [`python3 make-config.py; ${LAUNCH}`, 'without python3'],
    [
      'echo ssl.client.auth=required >> /etc/kafka/kafka.properties; /etc/confluent/docker/launch',
      "image's",
    ],
    [`(sleep 5; kafka-topics --create) & ${LAUNCH}`, 'background job'],
  ])('ends its container and fails the engine: %s', async (script, reason) => {
    const { engine } = offlineEngine()
    const { container, exit } = await runScript(engine, script)

    expect(await exit).toBe(125)
    expect([...engine.rejections]).toEqual([expect.stringContaining(reason)])
    expect(logOf(container, 'stderr')).toContain(reason)
  })

  it('cannot launch a second server', async () => {
    const { engine } = offlineEngine()
    const { exit } = await runScript(engine, `${LAUNCH} & ${LAUNCH}`, { environment: BROKER })

    expect(await exit).toBe(125)
    expect([...engine.rejections]).toEqual([expect.stringContaining('only one server')])
  })
})

describe('a service of Docker Compose', () => {
  const SERVICE = { labels: { 'com.docker.compose.service': 'kafka' } }
  const environment = { ...BROKER, KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181' }
  const files = new ContainerFiles(new Map([['/shared', { path: import.meta.dirname }]]))

  it.each([
    [`export RACK=$(python3 rack.py); ${LAUNCH}`, 'python3'],
    [`sed -i /^log.cleaner/d /etc/kafka/kafka.properties; ${LAUNCH}`, "image's"],
    [`until [ -f /shared/id ]; do sleep 0.01; done; ${LAUNCH}`, 'waits for /shared/id'],
  ])('starts its server from the definition, with a warning: %s', async (script, reason) => {
    const { engine, printed } = offlineEngine()
    const { container } = await runScript(engine, script, { environment, files }, SERVICE)
    await launchOf(container)

    expect([container.lifecycle.state, engine.rejections.size]).toEqual(['starting', 0])
    expect(printed.at(-1)).toMatch(/^warning: the command did not run completely: command, line 1/)
    expect(printed.at(-1)).toContain(reason)
  })

  it.each([
    [`python3 grant-acls.py; ${LAUNCH}`, 'python3'],
    [`export KAFKA_SSL_CLIENT_AUTH=required ID=$(python3 id.py); ${LAUNCH}`, 'ssl.client.auth'],
    ['until [ -f /shared/id ]; do sleep 0.01; done; kafka-topics --create', 'bind mount'],
  ])('fails if security may be weaker, or if it is no server: %s', async (script, reason) => {
    const { engine } = offlineEngine()
    const { exit } = await runScript(engine, script, { environment, files }, SERVICE)

    expect(await exit).toBe(125)
    expect([...engine.rejections]).toEqual([expect.stringContaining(reason)])
  })
})

it('lets a command that was paused launch its server', async () => {
  const { engine } = offlineEngine()
  const script = `until [ -f /go ]; do sleep 0.01; done; ${LAUNCH}`
  const { container } = await runScript(engine, script, { environment: BROKER })
  await container.pause()
  await (await container.files()).upload('/go', Buffer.of())
  await container.resume()
  await launchOf(container)

  expect(container.lifecycle.state).toBe('starting')
})

describe('a server with invalid settings', () => {
  /** Its plan gets ports, and fails at the check that follows. */
  function planningEngine(): Engine {
    let port = 20_000
    return offlineEngine(async () => (port += 1)).engine
  }

  it('ends its container and fails the engine', async () => {
    const engine = planningEngine()
    const { exit } = await runScript(engine, `export KAFKA_AUTHORIZER_CLASS_NAME=my.Own; ${LAUNCH}`)

    expect(await exit).toBe(125)
    expect([...engine.rejections]).toEqual([expect.stringContaining('my.Own')])
  })

  it.each([
    [
      'keytool -genkey -keystore /store.jks',
      /store\.jks.* uses keytool, which .* copy or mount them$/,
    ],
    ['true', /^(?!.*Kafkette cannot run).*store\.jks/],
  ])('names the program that would have created a missing key store: %s', async (step, reason) => {
    const engine = planningEngine()
    const environment = {
      KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181',
      KAFKA_ADVERTISED_LISTENERS: 'SSL://localhost:9093',
      KAFKA_SSL_KEYSTORE_LOCATION: '/store.jks',
    }
    const { exit } = await runScript(engine, `${step}; /etc/confluent/docker/launch`, {
      environment,
    })

    expect(await exit).toBe(125)
    expect([...engine.rejections]).toEqual([expect.stringMatching(reason)])
  })
})

describe('a ZooKeeper container', () => {
  it.each([
    [{}, 2181],
    [{ ZOOKEEPER_CLIENT_PORT: '22181' }, 22_181],
    [{ ZOO_PORT_NUMBER: '32181' }, 32_181],
  ])(
    'with %j listens on port %i, and starts no server without a broker',
    async (environment, port) => {
      const container = await runZooKeeper(offlineEngine().engine, environment)

      expect(container).toMatchObject({ status: 'running', project: null, zookeeper: { port } })
      expect(logOf(container)).toContain(` binding to port 0.0.0.0/0.0.0.0:${port} (`)
      expect(logOf(container)).not.toContain('Creating new log file')
    },
  )

  it('remembers its brokers after a restart', async () => {
    const container = await runZooKeeper(offlineEngine().engine)
    const { zookeeper } = container
    await container.restart(0)

    expect(container.zookeeper).toBe(zookeeper)
  })
})

describe('a broker', () => {
  it.each([
    ['zk:2181', []],
    ['zookeeper:2181,zk:2181', ['warning: the cluster depends only on the ZooKeeper at zk']],
  ])(
    'joins the first ZooKeeper of %s, whose container then starts a controller',
    async (address, warnings) => {
      const { engine, printed } = offlineEngine()
      const zk = await runZooKeeper(engine)
      const environment = { ...BROKER, KAFKA_ZOOKEEPER_CONNECT: address }
      await runScript(engine, LAUNCH, { environment })
      await setImmediate()

      expect(zk.zookeeper?.hasBrokers).toBe(true)
      expect(zk.lifecycle.state).toBe('starting')
      expect(printed).toEqual(warnings)
    },
  )

  it('cannot join a ZooKeeper that runs beside another broker', async () => {
    const { engine } = offlineEngine()
    const zk = await runZooKeeper(engine)
    zk.attach(await plainProject({ zk: kraftService(9092) }))
    const { exit } = await runScript(engine, LAUNCH, { environment: BROKER })

    expect(await exit).toBe(125)
    expect([...engine.rejections]).toEqual([expect.stringContaining('runs beside a broker')])
  })

  it.each<[string, (engine: Engine) => Promise<unknown>]>([
    ['does not exist', async () => undefined],
    ['has stopped', async (engine) => (await runZooKeeper(engine)).stop(0)],
    ['is on another network', async (engine) => (await runZooKeeper(engine)).networks.clear()],
  ])('waits for a ZooKeeper that %s, until it is killed', async (_, prepare) => {
    const { engine } = offlineEngine()
    await prepare(engine)
    const { container, exit } = await runScript(engine, LAUNCH, { environment: BROKER })
    await setImmediate()

    expect(container).toMatchObject({ status: 'running', project: null })
    expect(container.lifecycle.state).toBe('starting')
    expect(engine.containers.filter(({ zookeeper }) => zookeeper?.hasBrokers)).toEqual([])

    await container.stop(0)
    expect([await exit, container.status, engine.rejections.size]).toEqual([137, 'exited', 0])
  })

  it.each([
    [['redpanda', 'start', '--seeds', 'other:33145']],
    [['redpanda start', '--kafka-addr PLAINTEXT://0.0.0.0:9092', '--seeds other:33145']],
  ])('of Redpanda cannot join a node in another container: %j', async (command) => {
    const { engine } = offlineEngine()
    const container = engine.create(
      optionsOf('panda', { image: 'redpandadata/redpanda:v24.1.1', command }),
    )
    const exit = container.nextExit
    await container.start()

    expect(await exit).toBe(125)
    expect([...engine.rejections]).toEqual([expect.stringContaining('other:33145 is another node')])
  })
})
