// What an address means for a program in a running container, and whether the program waits for it.
import { describe, expect, it } from 'vitest'
import { ContainerLog } from '../../../../containers/engine/container-log.ts'
import type { ContainerState } from '../../../../containers/engine/container-state.ts'
import type { Container } from '../../../../containers/engine/container.ts'
import { RunningServers } from '../../../../containers/engine/running-servers.ts'
import { ZooKeeper } from '../../../../containers/engine/zookeeper.ts'
import type { ProgramAddress } from '../../../../containers/model/program.ts'
import { IMAGE, offlineEngine } from '../../../support/compose/docker-client.ts'
import { kraftService, REGISTRY_AND_CONNECT } from '../../../support/compose/project-folder.ts'
import { addContainer, optionsOf, plainProject, SUPER_USER } from './plain-containers.ts'

const KRAFT = {
  kafka: kraftService(9092),
  ...REGISTRY_AND_CONNECT,
  database: { image: 'postgres:16' },
}

function zookeeperBroker(name: string) {
  const environment = {
    KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
    KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://${name}:9092`,
    KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
  }
  return { image: IMAGE, environment }
}

function advance({ lifecycle }: Container, ...states: ContainerState[]): void {
  for (const state of states) lifecycle.enter(state)
}

function addressOf(text: string): ProgramAddress {
  const [host = '', port] = text.split(':')
  return { host, port: Number(port) }
}

async function runProject(services: object = KRAFT) {
  const { engine } = offlineEngine()
  const project = await plainProject(services)
  await engine.adopt(project, () => new ContainerLog())

  const service = (name: string) => engine.find(`shop-${name}-1`)
  const add = (name: string, network = 'shop_default') =>
    addContainer(engine, optionsOf(name, {}, { networks: [network] }))

  /** The servers, as one process in the container sees them. */
  function from(container: Container, isMain = false) {
    const { signal } = container
    const servers = new RunningServers(container, engine.network, {
      signal,
      isMain,
      onLookup: undefined,
    })
    const resolve = (address: string, retries = false) => {
      const waits: (() => Promise<void>)[] = []
      const repeatAfter = (prepare: () => Promise<void>) => void waits.push(prepare)
      const destination = servers.resolve(addressOf(address), {
        retries,
        warn: expect.unreachable,
        repeatAfter,
      })
      return { destination, kind: destination.kind, wait: waits[0], waits }
    }
    return { servers, resolve }
  }

  return { engine, project, service, add, from }
}

describe('an address', () => {
  it.each([
    ['kafka:19092', 'broker'],
    ['registry:8081', 'registry'],
    ['connect:8083', 'connect'],
    ['kafka:5432', 'closed'],
    ['database:5432', 'skipped'],
    ['example.com:443', 'external'],
  ])('%s of a service in the project is %s', async (address, kind) => {
    const { service, from } = await runProject()

    expect(from(service('connect')).resolve(address).kind).toBe(kind)
  })

  it.each([
    ['shop_default', 'broker'],
    ['billing', 'external'],
    ['bridge', 'external'],
  ])('of a broker is, from the network %s, %s', async (network, kind) => {
    const { service, add, from } = await runProject()
    service('kafka').join('bridge', [])

    expect(from(add('client', network)).resolve('kafka:19092').kind).toBe(kind)
  })

  it('is closed while its server is stopped', async () => {
    const { service, from } = await runProject()
    const { servers, resolve } = from(service('connect'))
    expect(servers.isOpen(addressOf('kafka:19092'))).toBe(true)

    await service('kafka').stop(0)

    expect(servers.isOpen(addressOf('kafka:19092'))).toBe(false)
    expect(resolve('kafka:19092', true)).toMatchObject({ kind: 'closed', wait: undefined })
  })

  it.each([
    ['connect', 'localhost:9092', true],
    ['connect', 'kafka:19092', false],
    ['kafka', 'localhost:9092', false],
    ['connect', 'localhost:5432', false],
  ])('in %s, %s works only outside Docker: %s', async (name, address, expected) => {
    const { service, from } = await runProject()

    expect(from(service(name)).servers.isWrongLocalhost(addressOf(address))).toBe(expected)
  })
})

describe('a program', () => {
  it('waits for a server that is starting, even if it does not retry', async () => {
    const { add, from } = await runProject()
    const starting = add('starting')
    const { resolve } = from(add('client'))
    expect(resolve('starting:9092').wait).toBeUndefined()

    advance(starting, 'launching', 'starting')
    const waiting = resolve('starting:9092').wait?.()
    advance(starting, 'running')
    await expect(waiting).resolves.toBeUndefined()
  })

  it('that retries waits once for a container that has yet to start and launch its server', async () => {
    const { add, from } = await runProject()
    const late = add('late')
    const { resolve } = from(add('client'))

    expect(resolve('late:9092').wait).toBeUndefined()
    const waiting = resolve('late:9092', true).wait?.()
    expect(resolve('late:9092', true).wait).toBeUndefined()

    advance(late, 'launching', 'running')
    await expect(waiting).resolves.toBeUndefined()
  })

  it.each([
    ['an exec', false, true],
    ['the command', true, false],
  ])("in %s waits for its own container's launch: %s", async (_, isMain, waits) => {
    const { add, from } = await runProject()
    const own = add('late')
    advance(own, 'launching')

    expect(from(own, isMain).resolve('localhost:9099', true).wait !== undefined).toBe(waits)
  })

  it('stops waiting when its container stops', async () => {
    const { add, from } = await runProject()
    advance(add('starting'), 'launching', 'starting')
    const client = add('client')
    await client.start()

    const waiting = from(client).resolve('starting:9092').wait?.()

    await Promise.all([expect(waiting).rejects.toThrow('aborted'), client.stop(0)])
  })

  it('starts a registry that waits for its first client, unless it only tests the port', async () => {
    const { project, service, from } = await runProject()
    const registry = service('registry')
    registry.attach(project, registry.servers)
    project.running.delete(registry.servers[0]!)
    const { servers, resolve } = from(registry)

    expect(servers.isOpen(addressOf('registry:8081'))).toBe(true)
    expect(project.calls).toEqual([])

    await resolve('registry:8081').wait?.()
    expect(project.calls).toEqual(['restart registry'])

    advance(registry, 'starting')
    expect(servers.isOpen(addressOf('registry:8081'))).toBe(false)
  })

  it('is a super user only in the container of a running broker', async () => {
    const { service, add, from } = await runProject()
    const { servers } = from(service('kafka'))
    expect(servers.ownSuperUser()).toBe(SUPER_USER)
    expect(from(add('client')).servers.ownSuperUser()).toBeNull()

    await service('kafka').stop(0)
    expect(servers.ownSuperUser()).toBeNull()
  })
})

describe('ZooKeeper', () => {
  async function runAlone() {
    const run = await runProject()
    const zk = run.add('zk')
    zk.zookeeper = new ZooKeeper(2181, { host: zk.address, password: 'secret', users: zk.users })
    await zk.start()
    return { ...run, zk, ...run.from(run.add('client')) }
  }

  it('gives access to its cluster only while a broker is running', async () => {
    const { service, from } = await runProject({
      zk: { image: 'zookeeper' },
      one: zookeeperBroker('one'),
    })
    const superUser = () =>
      Reflect.get(from(service('zk')).resolve('zk:2181').destination, 'superUser')
    expect(superUser()).toBe(SUPER_USER)

    await service('one').stop(0)
    expect(superUser).toThrow('until one of its brokers is running')
  })

  it('lets a tool that needs the cluster wait for a broker that has yet to start', async () => {
    const { engine, resolve } = await runAlone()
    const environment = { KAFKA_ZOOKEEPER_CONNECT: 'zk:2181' }
    const late = addContainer(
      engine,
      optionsOf('late', { environment }, { networks: ['shop_default'] }),
    )
    const lookup = resolve('zk:2181')
    expect(lookup.waits).toEqual([])

    expect(() => Reflect.get(lookup.destination, 'superUser')).toThrow('one of its brokers')
    const waiting = lookup.waits[0]?.()
    advance(late, 'launching', 'running')
    await expect(waiting).resolves.toBeUndefined()
  })

  it('without brokers listens on its own port while its container runs', async () => {
    const { zk, resolve } = await runAlone()
    expect([resolve('zk:2181').kind, resolve('zk:2182').kind]).toEqual(['zookeeper', 'closed'])

    await zk.stop(0)
    expect(resolve('zk:2181').kind).toBe('closed')
  })

  it('takes the initial users of its cluster at its own address only', async () => {
    const { zk, servers } = await runAlone()

    expect(servers.initialUsers(addressOf('zk:2181'))?.users).toBe(zk.users)
    expect(servers.initialUsers(addressOf('zk:2182'))).toBeNull()
    expect(servers.initialUsers(addressOf('other:2181'))).toBeNull()
  })
})

it("takes a container's own initial users until it has a server", async () => {
  const { service, add, from } = await runProject()

  expect(from(add('new')).servers.initialUsers(null)?.hasStarted).toBe(false)
  expect(from(service('kafka')).servers.initialUsers(null)?.hasStarted).toBe(true)
})
