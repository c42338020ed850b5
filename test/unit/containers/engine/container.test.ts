import { describe, expect, it } from 'vitest'
import type { ContainerStatus } from '../../../../containers/engine/container-state.ts'
import { Container, type RestartPolicy } from '../../../../containers/engine/container.ts'
import { kraftService, REGISTRY_AND_CONNECT } from '../../../support/compose/project-folder.ts'
import { optionsOf, plainProject, startNothing } from './plain-containers.ts'

const ADDRESS = '192.0.2.2'
const GRACE_MS = 60_000
const WRONG_STATE = 'CONTAINER_STATE'

const ACTIONS = {
  start: (container: Container) => container.start(),
  stop: (container: Container) => container.stop(0),
  pause: (container: Container) => container.pause(),
  resume: (container: Container) => container.resume(),
  restart: (container: Container) => container.restart(0),
}

async function containerThatIs(status: ContainerStatus): Promise<Container> {
  const container = new Container(optionsOf('kafka'), ADDRESS, startNothing)
  if (status !== 'created') await container.start()
  if (status === 'paused') await container.pause()
  if (status === 'exited') await container.stop(0)
  return container
}

describe('the names of a container', () => {
  it('are its address, name, host name, short ID and aliases, in lower case', () => {
    const options = optionsOf('Kafka', { hostname: 'Node', names: ['Broker', 'kafka'] })
    const { id, spec } = new Container(options, ADDRESS, startNothing)

    expect(spec.names).toEqual([ADDRESS, 'kafka', 'node', id.slice(0, 12), 'broker'])
    expect(spec.name).toBe('Kafka')
  })

  it('default to its short ID', () => {
    const { id, spec } = new Container(optionsOf('', { names: [] }), ADDRESS, startNothing)

    expect(spec).toMatchObject({ name: `kafkette-${id.slice(0, 12)}`, hostname: id.slice(0, 12) })
  })

  it('include the aliases of a network that it joins', async () => {
    const container = await containerThatIs('created')
    container.join('billing', ['Broker', 'kafka'])

    expect([...container.networks]).toEqual(['shop', 'billing'])
    expect(container.spec.names).toEqual([ADDRESS, 'kafka', container.id.slice(0, 12), 'broker'])
  })
})

describe('the lifecycle', () => {
  it.each<[ContainerStatus, keyof typeof ACTIONS, unknown, ContainerStatus]>([
    ['created', 'start', true, 'running'],
    ['created', 'stop', false, 'created'],
    ['created', 'pause', WRONG_STATE, 'created'],
    ['created', 'resume', WRONG_STATE, 'created'],
    ['created', 'restart', undefined, 'running'],
    ['running', 'start', false, 'running'],
    ['running', 'stop', true, 'exited'],
    ['running', 'pause', undefined, 'paused'],
    ['running', 'resume', WRONG_STATE, 'running'],
    ['running', 'restart', undefined, 'running'],
    ['paused', 'start', false, 'paused'],
    ['paused', 'stop', true, 'exited'],
    ['paused', 'pause', WRONG_STATE, 'paused'],
    ['paused', 'resume', undefined, 'running'],
    ['paused', 'restart', undefined, 'running'],
    ['exited', 'start', true, 'running'],
    ['exited', 'stop', false, 'exited'],
    ['exited', 'pause', WRONG_STATE, 'exited'],
    ['exited', 'resume', WRONG_STATE, 'exited'],
    ['exited', 'restart', undefined, 'running'],
  ])('of a %s container: %s gives %s, and leaves it %s', async (before, action, result, after) => {
    const container = await containerThatIs(before)

    expect(await ACTIONS[action](container).catch(({ code }) => code)).toBe(result)
    expect(container.status).toBe(after)
  })

  it.each([
    [0, undefined, 137],
    [GRACE_MS, undefined, 143],
    [0, 3, 3],
  ])(
    'with a grace period of %i ms and the exit code %s, ends with %i',
    async (graceMs, given, exitCode) => {
      const container = await containerThatIs('running')
      const exit = container.nextExit
      await container.stop(graceMs, given)

      expect([await exit, container.exitCode]).toEqual([exitCode, exitCode])
    },
  )

  it('begins each start with a new signal, exit and exit code', async () => {
    const container = await containerThatIs('running')
    const { signal } = container
    await container.restart(0)

    expect([signal.aborted, container.signal.aborted]).toEqual([true, false])
    expect(container).toMatchObject({ exitCode: 0, status: 'running' })

    const exit = container.nextExit
    await container.stop(0, 5)
    expect(await exit).toBe(5)
  })

  it('applies concurrent changes one at a time, and frees the ports before the next start', async () => {
    const steps: string[] = []
    const container = new Container(optionsOf('kafka'), ADDRESS, async () => {
      steps.push('start')
      return async () => void steps.push('release')
    })

    const changes = [container.start(), container.start(), container.stop(0), container.start()]

    expect(await Promise.all(changes)).toEqual([true, false, true, true])
    expect(steps).toEqual(['start', 'release', 'start'])
  })

  it('keeps its state after a failed start, and can start again', async () => {
    const errors = [new Error('The port is in use')]
    const container = new Container(optionsOf('kafka'), ADDRESS, (...args) =>
      errors.length > 0 ? Promise.reject(errors.pop()) : startNothing(...args),
    )

    await expect(container.restart(0)).rejects.toThrow('The port is in use')
    expect(container).toMatchObject({ status: 'created', startedAt: null })
    expect(await container.start()).toBe(true)
  })
})

describe('a restart policy', () => {
  async function exitWith(restartPolicy: RestartPolicy, exitCode: number, times = 1) {
    const container = new Container(optionsOf('init', {}, { restartPolicy }), ADDRESS, startNothing)
    await container.start()
    for (let count = 0; count < times; count += 1) await container.exit(exitCode)
    return `${container.status} ${container.restartCount}`
  }

  it.each([
    ['on-failure', 0, 'exited 0'],
    ['on-failure', 1, 'running 1'],
    ['always', 0, 'running 1'],
    ['unless-stopped', 1, 'running 1'],
    ['always', 125, 'exited 0'],
  ] as const)('%s leaves a container that exits with %i %s', async (name, exitCode, expected) => {
    expect(await exitWith({ name, maxRetries: 0 }, exitCode)).toBe(expected)
  })

  it('gives up after its retries', async () => {
    expect(await exitWith({ name: 'on-failure', maxRetries: 1 }, 1, 2)).toBe('exited 1')
  })

  it('ends when a client stops the container', async () => {
    const restartPolicy = { name: 'always', maxRetries: 0 } as const
    const container = new Container(optionsOf('init', {}, { restartPolicy }), ADDRESS, startNothing)
    await container.start()
    const exiting = container.exit(1)
    await container.lifecycle.until(() => container.status === 'restarting')

    expect(await container.stop(0)).toBe(true)
    await exiting
    expect(container).toMatchObject({ status: 'exited', exitCode: 1, restartCount: 0 })
  })
})

describe('the servers of a container', () => {
  async function runBroker(serviceName?: string) {
    const project = await plainProject({
      kafka: kraftService(9092),
      registry: REGISTRY_AND_CONNECT.registry,
    })
    const container = new Container(optionsOf('kafka', {}, { serviceName }), ADDRESS, startNothing)
    container.attach(project)
    await container.start()
    return { container, project }
  }

  it.each([
    [0, ['kill kafka']],
    [GRACE_MS, ['resume kafka', 'stop kafka', 'kill kafka']],
  ])('with a grace period of %i ms get %j', async (graceMs, calls) => {
    const { container, project } = await runBroker('kafka')
    await container.stop(graceMs)

    expect(project.calls).toEqual(calls)
  })

  it('are killed if a controlled shutdown outlasts the grace period', async () => {
    const { container, project } = await runBroker('kafka')
    project.hangs = true
    await container.stop(1)

    expect(project.calls.at(-1)).toBe('kill kafka')
  })

  it("leave the diagnosis before a test's own container is killed", async () => {
    const { container, project } = await runBroker()
    await container.stop(0)

    expect(project.calls).toEqual(['end diagnoses', 'kill kafka'])
  })

  it('are paused only after their start has ended', async () => {
    const { container, project } = await runBroker()
    container.lifecycle.enter('starting')

    const pausing = container.pause()
    await container.start()
    expect(project.calls).toEqual([])

    container.lifecycle.enter('running')
    await pausing
    await container.resume()
    expect(project.calls).toEqual(['pause kafka', 'resume kafka'])
  })

  it.each(['stop', 'pause'] as const)(
    'must exist before a Compose service can %s',
    async (action) => {
      const { container } = await runBroker('zookeeper')

      await expect(ACTIONS[action](container)).rejects.toMatchObject({ code: 'UNSUPPORTED' })
      expect([container.status, container.signal.aborted]).toEqual(['running', false])
    },
  )
})
