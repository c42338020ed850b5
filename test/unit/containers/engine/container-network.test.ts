import { existsSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { findRoute, type Routes } from '../../../../containers/network/routes.ts'
import { offlineEngine } from '../../../support/compose/docker-client.ts'
import { plan } from '../../../support/compose/offline-plan.ts'
import { kraftService } from '../../../support/compose/project-folder.ts'
import { addContainer, optionsOf, PlainProject } from './plain-containers.ts'

describe('the addresses', () => {
  it('are reused after their container has been removed', async () => {
    const { engine } = offlineEngine()
    const [first, second] = ['a', 'b'].map((name) => engine.create(optionsOf(name)))
    expect([first?.address, second?.address]).toEqual(['192.0.2.2', '192.0.2.3'])

    await engine.remove(first!)
    expect(engine.network.freeAddress()).toBe('192.0.2.2')
  })

  it('suffice for 253 containers', () => {
    const { engine } = offlineEngine()
    for (let count = 1; count < 253; count += 1) addContainer(engine, optionsOf(`c${count}`))

    expect(addContainer(engine, optionsOf('last')).address).toBe('192.0.2.254')
    expect(() => engine.network.freeAddress()).toThrow('At most 253 containers')
  })
})

describe('a host name', () => {
  it.each([
    { own: ['shop'], other: ['shop'], byName: true, byAddress: true },
    { own: ['shop'], other: ['billing'], byName: false, byAddress: false },
    { own: ['bridge'], other: ['bridge'], byName: false, byAddress: true },
    { own: ['bridge', 'shop'], other: ['bridge', 'shop'], byName: true, byAddress: true },
    { own: ['bridge', 'shop'], other: ['bridge', 'billing'], byName: false, byAddress: true },
    { own: ['none'], other: ['none'], byName: false, byAddress: false },
  ])(
    'from $own reaches $other by name: $byName, by address: $byAddress',
    ({ own, other, ...expected }) => {
      const { engine } = offlineEngine()
      const client = addContainer(engine, optionsOf('client', {}, { networks: own }))
      const kafka = addContainer(engine, optionsOf('kafka', {}, { networks: other }))
      const reaches = (host: string) => engine.network.find(client, host) === kafka

      expect({ byName: reaches('KAFKA'), byAddress: reaches(kafka.address) }).toEqual(expected)
    },
  )

  it.each(['localhost', '127.0.0.1', 'kafka'])(
    '%s is the container itself, on any network',
    (host) => {
      const { engine } = offlineEngine()
      const own = addContainer(engine, optionsOf('kafka', {}, { networks: ['none'] }))

      expect(engine.network.find(own, host)).toBe(own)
    },
  )

  it('that several containers share means the container itself, or else a running one', async () => {
    const { engine } = offlineEngine()
    const client = addContainer(engine, optionsOf('client'))
    const stopped = addContainer(engine, optionsOf('old', { names: ['kafka'] }))
    const running = addContainer(engine, optionsOf('new', { names: ['kafka'] }))
    await running.start()

    expect(engine.network.find(client, 'kafka')).toBe(running)
    expect(engine.network.find(stopped, 'kafka')).toBe(stopped)
  })
})

it('finds a linked container under its alias, also on the default network', () => {
  const { engine } = offlineEngine()
  const networks = ['bridge']
  const kafka = addContainer(engine, optionsOf('shop-kafka-1', {}, { networks }))
  const links = new Map([['kafka-1', 'shop-kafka-1']])
  const client = addContainer(engine, optionsOf('client', {}, { networks, links }))

  expect(engine.network.find(client, 'kafka-1')).toBe(kafka)
  expect(engine.network.find(kafka, 'client')).toBeUndefined()
})

describe('the published routes', () => {
  async function publish(brokerNetwork: string) {
    const { engine } = offlineEngine()
    const kafka = addContainer(engine, optionsOf('kafka', {}, { networks: [brokerNetwork] }))
    const connect = addContainer(engine, optionsOf('connect', {}, { networks: ['shop', 'bridge'] }))
    const idle = addContainer(engine, optionsOf('idle'))
    const file = engine.network.routesFileOf(connect)

    const joining = {
      routesFile: file,
      volumeDirectory: '',
      formClusters: <T>(services: T) => services,
    }
    kafka.attach(new PlainProject(await plan({ kafka: kraftService(9092) }), {} as never))
    connect.attach(
      new PlainProject(await plan({ other: kraftService(9094) }, {}, { joining }), {} as never),
    )
    engine.network.publishRoutes()

    const routes = JSON.parse(readFileSync(file, 'utf8')) as Routes
    const portOf = (host: string, port: number) => findRoute(routes, { host, port })?.port
    const withFile = [kafka, connect, idle].filter((each) =>
      existsSync(engine.network.routesFileOf(each)),
    )
    return { portOf, withFile: withFile.map(({ spec }) => spec.name) }
  }

  it("lead to a neighbour's listeners, and close its other ports and unused addresses", async () => {
    const { portOf } = await publish('shop')

    expect(portOf('kafka', 19_092)).toBeGreaterThan(20_000)
    expect([portOf('kafka', 5432), portOf('idle', 9092), portOf('192.0.2.99', 9092)]).toEqual([
      0, 0, 0,
    ])
    expect([portOf('database', 5432), portOf('localhost', 5432)]).toEqual([undefined, undefined])
  })

  it.each(['billing', 'bridge'])(
    'do not have the name of a broker on the network %s',
    async (network) => {
      expect((await publish(network)).portOf('kafka', 19_092)).toBeUndefined()
    },
  )

  it('exist only for a container whose servers read them', async () => {
    expect((await publish('shop')).withFile).toEqual(['connect'])
  })
})
