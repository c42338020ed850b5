// The command of a container, up to the point at which it would start a server's process.
import { setImmediate } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import type { Container } from '../../../../containers/engine/container.ts'
import type { Engine } from '../../../../containers/engine/engine.ts'
import { offlineEngine } from '../../../support/compose/docker-client.ts'
import { kraftService } from '../../../support/compose/project-folder.ts'
import { logOf, optionsOf, plainProject, runScript } from './plain-containers.ts'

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
      expect([container.launching, engine.rejections.size]).toEqual([null, 0])
    },
  )

  it.each(['sleep infinity', 'tail -f /dev/null'])(
    'keeps its container running with "%s"',
    async (script) => {
      const { engine } = offlineEngine()
      const { container } = await runScript(engine, script)
      await setImmediate()

      expect(container).toMatchObject({ status: 'running', launching: null })
    },
  )

  it('lets the start end while it sleeps, and is no failure when it is killed', async () => {
    const { engine } = offlineEngine()
    const { container, exit } = await runScript(engine, 'sleep 30; echo late')
    const { launching } = container
    expect(launching).not.toBeNull()

    await container.stop(0)
    await launching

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
      expect(logOf(container)).toBe(`binding to port 0.0.0.0/0.0.0.0:${port}\n`)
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
      expect(zk.serverStart).not.toBeNull()
      expect(printed).toEqual(warnings)
    },
  )

  it('cannot join a ZooKeeper that runs beside another broker', async () => {
    const { engine } = offlineEngine()
    const zk = await runZooKeeper(engine)
    zk.project = await plainProject({ zk: kraftService(9092) })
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

    expect(container).toMatchObject({ status: 'running', project: null, launching: null })
    expect(container.serverStart).not.toBeNull()
    expect(engine.containers.filter(({ zookeeper }) => zookeeper?.hasBrokers)).toEqual([])

    await container.stop(0)
    expect([await exit, container.serverStart, engine.rejections.size]).toEqual([137, null, 0])
  })

  it('of Redpanda cannot join a node in another container', async () => {
    const { engine } = offlineEngine()
    const command = ['redpanda', 'start', '--seeds', 'other:33145']
    const container = engine.create(
      optionsOf('panda', { image: 'redpandadata/redpanda:v24.1.1', command }),
    )
    const exit = container.nextExit
    await container.start()

    expect(await exit).toBe(125)
    expect([...engine.rejections]).toEqual([expect.stringContaining('other:33145 is another node')])
  })
})
