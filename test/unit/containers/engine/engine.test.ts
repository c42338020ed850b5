import { existsSync, mkdirSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { ContainerLog } from '../../../../containers/engine/container-log.ts'
import { directoryOf } from '../../../../containers/engine/server-launch.ts'
import type { ContainerSpec } from '../../../../containers/model/container-spec.ts'
import type { Cluster } from '../../../../fixture/index.ts'
import { IMAGE, offlineEngine } from '../../../support/compose/docker-client.ts'
import { kraftService, REGISTRY_AND_CONNECT } from '../../../support/compose/project-folder.ts'
import { logOf, optionsOf, plainProject, runScript } from './plain-containers.ts'

const SCRIPT = { command: ['sh', '-c', 'true'] }

describe('a new container', () => {
  it.each<[string, Partial<ContainerSpec>]>([
    ['zookeeper:3.8', {}],
    ['registry.example.com/team/kafka', SCRIPT],
    ['team/kafka', { command: ['/bin/bash', 'start.sh'] }],
    ['team/kafka', { environment: { KAFKA_PROCESS_ROLES: 'broker' } }],
    ['registry.example.com/alpine', SCRIPT],
    ['curlimages/curl:8.11.0', { command: ['-s', 'http://connect:8083'] }],
    ['python:3.15', { command: ['sh', '-c', 'curl -d @sink.json connect:8083/connectors'] }],
    ['provectuslabs/kafka-ui', {}],
  ])('may have the image %s with %j', (image, fields) => {
    const { engine } = offlineEngine()
    const container = engine.create(optionsOf('kafka', { image, ...fields }))

    expect(engine).toMatchObject({
      containers: [container],
      createdCount: 1,
      rejections: new Set(),
    })
  })

  it.each<[string, Partial<ContainerSpec>]>([
    ['team/kafka', {}],
    ['team/kafka', { command: ['publish'] }],
    ['postgres:16', SCRIPT],
    ['alpine', {}],
    ['kafka:5000/tools/nginx:1', SCRIPT],
  ])('fails the command with the image %s and %j', (image, fields) => {
    const { engine } = offlineEngine()

    expect(() => engine.create(optionsOf('kafka', { image, ...fields }))).toThrow(
      `Cannot run ${image}: `,
    )
    expect(engine).toMatchObject({ containers: [], createdCount: 0 })
    expect([...engine.rejections]).toEqual([expect.stringContaining(`${image}: `)])
  })

  it('needs a name that no other container has, even a stopped one', async () => {
    const { engine } = offlineEngine()
    const first = engine.create(optionsOf('kafka'))
    expect(() => engine.create(optionsOf('kafka'))).toThrow('"/kafka" is already in use')

    await engine.remove(first)
    expect(engine.create(optionsOf('kafka')).spec.name).toBe('kafka')
  })

  it.each([
    ['docker:24.0.2', 'withLocalCompose(true)'],
    ['docker/compose:1.29.2', 'withLocalCompose(true)'],
    ['testcontainers/sshd:1.3.0', 'host.docker.internal'],
  ])("gets advice for the library's helper %s", (image, advice) => {
    expect(() => offlineEngine().engine.create(optionsOf('helper', { image }))).toThrow(advice)
  })

  it('with a Kafka UI runs nothing, and is healthy', async () => {
    const { engine, printed } = offlineEngine()
    const fields = { image: 'redpandadata/console', command: ['sh', '-c', '/app/console'] }
    const health = { intervalMs: 1, timeoutMs: 1, startPeriodMs: 0, retries: 1 }
    const ui = engine.create(optionsOf('ui', fields, { health }))
    await ui.start()

    expect([ui.lifecycle.state, ui.health, engine.rejections.size]).toEqual([
      'running',
      'healthy',
      0,
    ])
    expect(printed).toEqual([expect.stringContaining('skipping this Kafka UI')])
  })

  it('may share the address, names and networks of another', () => {
    const { engine } = offlineEngine()
    const owner = engine.create(optionsOf('kafka'))
    const own = engine.create(optionsOf('init', {}, { networks: [], networkOwner: owner.id }))

    expect(own).toMatchObject({ address: owner.address, networks: owner.networks })
    expect(own.spec.names).toEqual(expect.arrayContaining([...owner.spec.names]))
    expect(engine.network.atAddressOf(own)).toEqual([own, owner])
  })

  it('needs no name', () => {
    const { engine } = offlineEngine()
    engine.create(optionsOf(''))
    engine.create(optionsOf(''))

    expect(engine.containers).toHaveLength(2)
  })

  it('is rejected after the command has ended', async () => {
    const { engine } = offlineEngine()
    await engine.stop()

    expect(() => engine.create(optionsOf('kafka'))).toThrow('The command has ended')
  })
})

describe('a reference to a container', () => {
  function find(reference: string, ids: Record<string, string>): string {
    const { engine } = offlineEngine()
    for (const [name, id] of Object.entries(ids))
      Object.assign(engine.create(optionsOf(name)), { id })
    return engine.find(reference).spec.name
  }

  const IDS = { kafka: 'abc1', connect: 'abd2', abc: 'fff3' }

  it.each([
    ['kafka', 'kafka'],
    ['/kafka', 'kafka'],
    ['abd2', 'connect'],
    ['abd', 'connect'],
    ['abc', 'abc'],
  ])('"%s" means %s', (reference, name) => {
    expect(find(reference, IDS)).toBe(name)
  })

  it.each(['ab', 'kaf', 'bd2'])('"%s" is ambiguous or unknown', (reference) => {
    expect(() => find(reference, IDS)).toThrow(`No such container: ${reference}`)
  })

  it('must not be empty, even if there is only one container', () => {
    expect(() => find('', { kafka: 'abc1' })).toThrow('No such container')
  })
})

describe('a removal', () => {
  it('kills the container and deletes its data', async () => {
    const { engine } = offlineEngine()
    const { container, exit } = await runScript(engine, 'sleep infinity')
    mkdirSync(directoryOf(container, engine))

    await engine.remove(container)

    expect(await exit).toBe(137)
    expect(engine.containers).toEqual([])
    expect(existsSync(directoryOf(container, engine))).toBe(false)
  })

  it.each([true, false])(
    'follows an exit, but not a restart, with removesOnExit: %s',
    async (removesOnExit) => {
      const { engine } = offlineEngine()
      const { container } = await runScript(engine, 'sleep infinity', {}, { removesOnExit })

      await container.restart(0)
      await setImmediate()
      expect(engine.containers).toEqual([container])

      await container.stop(0)
      await setImmediate()
      expect(engine.containers).toEqual(removesOnExit ? [] : [container])
    },
  )
})

describe('a Compose project', () => {
  async function adopt() {
    const { engine } = offlineEngine()
    const project = await plainProject({
      kafka: kraftService(9092),
      registry: { ...REGISTRY_AND_CONNECT.registry, container_name: 'schemas' },
      connect: REGISTRY_AND_CONNECT.connect,
      tools: { image: IMAGE, command: ['sleep', 'infinity'] },
      spare: kraftService(9094, {}, { profiles: ['spare'] }),
      database: { image: 'postgres:16' },
    })
    await engine.adopt(project, () => new ContainerLog())
    return { engine, project }
  }

  it('has a running container for each selected Kafka service, under the name that Compose gives it', async () => {
    const { engine, project } = await adopt()

    expect(engine.containers.map(({ spec, status }) => `${spec.name} ${status}`).sort()).toEqual([
      'schemas running',
      'shop-connect-1 running',
      'shop-kafka-1 running',
      'shop-tools-1 running',
    ])
    expect(engine.find('schemas').options).toMatchObject({
      networks: ['shop_default'],
      labels: { 'com.docker.compose.project': 'shop', 'com.docker.compose.service': 'registry' },
    })
    expect([project.calls, engine.createdCount]).toEqual([[], 0])
  })

  it.each([
    ['shop-kafka-1', 'kafka', 'Kafka Server started'],
    ['shop-connect-1', 'connect', 'Kafka Connect started'],
    ['schemas', 'registry', 'Server started, listening for requests'],
  ])(
    'restarts only the server of %s, which logs again that it is ready',
    async (name, service, line) => {
      const { engine, project } = await adopt()
      await engine.find(name).restart(0)

      expect(project.calls).toEqual([`kill ${service}`, `restart ${service}`])
      expect(logOf(engine.find(name)).split(line)).toHaveLength(3)
    },
  )

  it('names the route for a command that starts the same services', async () => {
    const { engine } = await adopt()

    expect(() => engine.create(optionsOf('shop-kafka-1'))).toThrow('kafkette containers -- COMMAND')
  })

  it("outlasts the engine, which removes only the tests' own containers", async () => {
    const { engine, project } = await adopt()
    const adopted = engine.containers
    engine.create(optionsOf('own'))

    await engine.stop()

    expect(engine.containers).toEqual(adopted)
    expect(project.calls).toEqual([])
  })
})

describe('the engine', () => {
  it('prints a line once for each image', () => {
    const { engine, printed } = offlineEngine()
    for (const name of ['one', 'two']) engine.tell(engine.create(optionsOf(name)), 'first')
    engine.tell(IMAGE, 'second')
    engine.tell('zookeeper', 'second')

    expect(printed).toEqual(['first', 'second', 'second'])
  })

  it('names a rejected image without the default registry', () => {
    const { engine, printed } = offlineEngine()

    expect(engine.rejectImage('docker.io/library/nginx').message).toMatch(
      /^Cannot run nginx: Kafkette runs only/,
    )
    expect(printed).toEqual([expect.stringMatching(/^error: Kafkette runs only/)])
  })

  it('keeps the last ten clusters for the diagnosis', () => {
    const { engine } = offlineEngine()
    const clusters = Array.from({ length: 11 }, (_, seed) => ({ seed }) as Cluster)

    engine.addClusters(clusters.slice(0, 10))
    expect(engine.clusters).toEqual(clusters.slice(0, 10))

    engine.addClusters(clusters.slice(10))
    expect(engine.clusters).toEqual(clusters.slice(1))
  })
})
