// The routes that create, describe, start, stop and remove containers.
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { KafketteError } from '../../src/base/errors.ts'
import type { Container } from '../engine/container.ts'
import type { Engine } from '../engine/engine.ts'
import { inspectContainer, summarizeContainer } from './container-json.ts'
import { containerOptionsOf, CREATE_REQUEST, warningsOf } from './create-request.ts'
import type { Networks } from './network-routes.ts'
import { bodyOf, flag, hasLabel, matchesName, parameter, select, type Filters } from './requests.ts'

const STOP_SECONDS = 10

const FILTERS: Filters<Container> = {
  id: ({ id }, value) => id.startsWith(value),
  name: ({ spec }, value) => matchesName(spec.name, value),
  label: ({ options }, value) => hasLabel(options.labels, value),
  status: ({ status }, value) => status === value,
  health: ({ health }, value) => (health ?? 'none') === value,
  ancestor: ({ spec }, value) =>
    spec.image === value || spec.image?.startsWith(`${value}:`) === true,
  network: ({ networks }, value) => networks.has(value),
}

export function addContainerRoutes(app: FastifyInstance, engine: Engine, networks: Networks): void {
  const find = (request: FastifyRequest): Container => engine.find(parameter(request, 'id'))
  /** `change` returns false if the container was already in that state. */
  const action = (
    name: string,
    change: (container: Container, request: FastifyRequest) => Promise<unknown>,
  ): void => {
    app.post(`/containers/:id/${name}`, async (request, reply) =>
      reply.code((await change(find(request), request)) === false ? 304 : 204).send(),
    )
  }

  app.get('/containers/json', (request) => {
    const listsAll = flag(request, 'all') || parameter(request, 'filters').includes('"status"')
    const listed = engine.containers.filter(({ isRunning }) => isRunning || listsAll)
    return select(request, listed, FILTERS).reverse().map(summarizeContainer)
  })
  app.get('/containers/:id/json', (request) => inspectContainer(find(request)))

  app.post('/containers/create', (request, reply) => {
    const body = bodyOf(request, CREATE_REQUEST)
    const name = parameter(request, 'name').replace(/^\//, '')
    const container = engine.create(containerOptionsOf(body, name, (each) => networks.nameOf(each)))

    const warnings = warningsOf(body)
    for (const text of warnings) engine.tell(container, `warning: ${text}`)
    return reply.code(201).send({ Id: container.id, Warnings: warnings })
  })

  action('start', (container) => container.start())
  action('stop', (container, request) => container.stop(graceMsOf(request)))
  action('kill', (container, request) => kill(container, parameter(request, 'signal')))
  action('pause', (container) => container.pause())
  action('unpause', (container) => container.resume())
  action('restart', async (container, request) => {
    await container.restart(graceMsOf(request))
  })

  app.post('/containers/:id/wait', async (request, reply) => {
    const container = find(request)
    const waitsForNext = /^(next-exit|removed)$/.test(parameter(request, 'condition'))
    const exit = container.isRunning || waitsForNext ? container.nextExit : container.exitCode

    // `docker run` starts the container only when it has these headers.
    reply.hijack().raw.writeHead(200, { 'content-type': 'application/json' }).flushHeaders()
    reply.raw.end(JSON.stringify({ StatusCode: await exit }))
  })

  app.delete('/containers/:id', async (request, reply) => {
    const container = find(request)
    if (container.isRunning && !flag(request, 'force')) container.expectStatus('exited')

    await engine.remove(container)
    return reply.code(204).send()
  })
  app.post('/containers/prune', async (request, reply) => {
    const stopped = select(request, engine.containers, FILTERS).filter(
      ({ isRunning }) => !isRunning,
    )
    await Promise.all(stopped.map((container) => engine.remove(container)))
    return reply.send({ ContainersDeleted: stopped.map(({ id }) => id), SpaceReclaimed: 0 })
  })
}

/** A negative time means no limit. */
function graceMsOf(request: FastifyRequest): number {
  const seconds = Number.parseInt(parameter(request, 't'))
  if (Number.isNaN(seconds)) return STOP_SECONDS * 1000
  return seconds < 0 ? Infinity : seconds * 1000
}

async function kill(container: Container, given: string): Promise<void> {
  const signal = given.toUpperCase().replace(/^SIG/, '')
  if (!container.isRunning) container.expectStatus('running')

  if (/^(|KILL|9)$/.test(signal)) await container.stop(0)
  else if (/^(TERM|INT|15|2)$/.test(signal)) await container.stop(STOP_SECONDS * 1000)
  else if (/^(STOP|19)$/.test(signal)) await container.pause()
  else if (/^(CONT|18)$/.test(signal)) await container.resume()
  else
    throw new KafketteError(
      'UNSUPPORTED',
      `Kafkette cannot send the signal ${given} to a container`,
    )
}
