import { expect, it } from 'vitest'
import { UnsupportedCall, type ContainerProgram } from '../../../../containers/model/program.ts'
import { plan } from '../../../support/compose/offline-plan.ts'
import {
  kraftService,
  REGISTRY_AND_CONNECT,
  scriptService,
} from '../../../support/compose/project-folder.ts'
import { CREATE, runProject } from './run-project.ts'

const kafka = kraftService(9092)
const zookeeperBroker = (host: string, attributes?: object) => ({
  image: 'bitnami/kafka:3.6',
  environment: { KAFKA_CFG_ZOOKEEPER_CONNECT: `${host}:2181` },
  ...attributes,
})
const format = (name: string, password = 'p', bits = 256) =>
  `kafka-storage format --add-scram SCRAM-SHA-${bits}=[name=${name},password=${password}]`

async function run(script: string, program?: ContainerProgram, services: object = { kafka }) {
  const planned = await plan({ ...services, init: scriptService(script) })
  const { log } = await runProject(planned, program)
  return {
    log,
    users: planned.clusters.map(({ users }) =>
      users.map(({ name, password }) => `${name}:${password}`),
    ),
  }
}

/** Connects to the broker if it creates a topic, and otherwise records its arguments. */
function tool(calls: string[] = []): ContainerProgram {
  return async ({ args, resolve }) => {
    if (args[0] === '--create') resolve({ host: 'kafka', port: 9092 })
    else calls.push(args.join(' '))
    return { exitCode: 0 }
  }
}

it('keeps one initial credential for each user and mechanism', async () => {
  const script = [
    format('a', 'old'),
    format('b'),
    format('a', 'q', 512),
    format('a'),
    CREATE,
    format('b'),
  ]
  expect(await run(script.join(';'), tool())).toEqual({
    log: 'the script set up users',
    users: [['a:p', 'b:p', 'a:q']],
  })
})

it('adds initial users to the cluster that runs the script or waits for it', async () => {
  const a = zookeeperBroker('zk-a', { post_start: [{ command: format('own') }] })
  const b = zookeeperBroker('zk-b', { depends_on: ['init'] })
  const { users, log } = await run(format('awaited'), tool(), {
    a,
    b,
    unrelated: scriptService(format('lost')),
  })

  expect(users).toEqual([['own:p'], ['awaited:p']])
  expect(log).toContain('only before its cluster starts')
})

it("takes only kafka-configs at a stopped cluster's ZooKeeper for an initial user", async () => {
  const add = (name: string, host = 'zk') =>
    `--zookeeper ${host} --alter --user ${name} --add-config SCRAM-SHA-256=[password=p]`
  const script = `kafka-configs ${add('a')}; rpk ${add('b')}; kafka-configs ${add('c', 'kafka:9092')}
    ${CREATE}; kafka-configs ${add('d')}`
  const calls: string[] = []

  expect((await run(script, tool(calls), { kafka: zookeeperBroker('zk') })).users).toEqual([
    ['a:p'],
  ])
  expect(calls).toEqual([add('b'), add('c', 'kafka:9092'), add('d')])
})

it('handles rpk redpanda itself, except for admin', async () => {
  const calls: string[] = []
  await run(
    'rpk redpanda mode; rpk redpanda admin; rpk topic create; kafka-topics redpanda; rpk redpanda start; rpk never',
    tool(calls),
  )
  expect(calls).toEqual(['redpanda admin', 'topic create', 'redpanda'])
})

it.each([
  [['localhost'], true],
  [['kafka', 'localhost'], false],
])('warns of localhost only as the first address of %j', async (hosts, warns) => {
  const { log } = await run(CREATE, async ({ resolve }) => {
    for (const host of hosts) resolve({ host, port: 9092 })
    return { exitCode: 1 }
  })
  expect(log.includes('would not reach another container')).toBe(warns)
  expect(log).not.toMatch(/no server listens|kafka-topics failed/)
})

it('translates only the requests to Connect', async () => {
  let found: unknown
  const program: ContainerProgram = async ({ resolve }) => {
    found = [
      resolve({ host: 'registry', port: 8081 }),
      resolve({ host: 'connect', port: 8083 }),
      resolve({ host: 'a.invalid', port: 1 }),
    ]
    return { exitCode: 0 }
  }

  await run(CREATE, program, { kafka, ...REGISTRY_AND_CONNECT })
  expect(found).toMatchObject([
    { kind: 'registry' },
    { kind: 'connect', translate: expect.any(Function) },
    { kind: 'external' },
  ])
})

it('starts the brokers when a call to ZooKeeper needs the super user', async () => {
  const planned = await plan({
    kafka: zookeeperBroker('zk'),
    init: scriptService(`rpk wait; ${CREATE}`),
  })
  const steps: unknown[] = []
  const program: ContainerProgram = async ({ args, resolve }) => {
    const target = resolve({ host: 'zk', port: 2181 })
    steps.push(
      args[0] === '--create' && 'superUser' in target ? target.superUser.properties : target.kind,
    )
    return { exitCode: 0 }
  }

  await runProject(planned, program, {
    start: async () => void steps.push('start'),
    superUser: async () => ({ properties: { user: 'admin' }, network: {} as never }),
  })
  expect(steps).toEqual(['zookeeper', 'start', { user: 'admin' }])
})

it('quotes the most telling line of a failed call', async () => {
  const script = `${CREATE} Error usage; ${CREATE} progress denied; ${CREATE} last; ${CREATE}`
  const { log } = await run(script, async ({ args: [, out = '', error], stdout, stderr }) => {
    stdout(out)
    if (error) stderr(`${error}\ndetails`)
    return { exitCode: 2, change: 'topics' }
  })
  expect(log.match(/(?<=failed: ).*/g)).toEqual(['Error', 'denied', 'last', 'exit code 2'])
})

it('stops at an unsupported call', async () => {
  const { log } = await run(CREATE, () => Promise.reject(new UnsupportedCall('no such option')))
  expect(log).toContain('line 1: no such option')
})

it('stops a program that prints too much, and does not count its change', async () => {
  const { log } = await run(CREATE, async ({ stdout }) => {
    stdout('a'.repeat(32 * 2 ** 20 + 1))
    return { exitCode: 0, change: 'topics' }
  })
  expect(log).toMatch(/printed over 32 MiB\n.*set up nothing/)
})

it('lets a program read /dev/stdin and wait forever', async () => {
  const texts: string[] = []
  await run(`echo a | ${CREATE}; ${CREATE}`, async ({ readFile, sleep }) => {
    texts.push(String(readFile('/dev/stdin')))
    await sleep(Infinity)
    return { exitCode: 0 }
  })
  expect(texts).toEqual(['a\n'])
})
