// The routes that create, describe, start, stop and remove containers.
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import { isFree } from '../../src/real/free-port.ts'
import type { Container } from '../engine/container.ts'
import type { Engine } from '../engine/engine.ts'
import { LOOPBACK } from '../network/port-forwarder.ts'
import { containerFilters } from './container-filters.ts'
import { inspectContainer, summarizeContainer } from './container-json.ts'
import {
  checkName,
  containerOptionsOf,
  CREATE_REQUEST,
  parsePort,
  valueWarningsOf,
} from './create-request.ts'
import { filtersOf, matcherOf } from './filters.ts'
import type { Networks } from './network-routes.ts'
import { reads, warn, warningsOf } from './parameters.ts'
import { bodyOf, flag, integer, parameter } from './requests.ts'
import { kill, stopArguments } from './signals.ts'
import { removeAnonymousVolumes } from './volume-routes.ts'

export function addContainerRoutes(app: FastifyInstance, engine: Engine, networks: Networks): void {
  const filters = containerFilters(engine)
  const find = (request: FastifyRequest): Container => engine.find(parameter(request, 'id'))
  addActionRoutes(app, engine)

  app.get('/containers/json', reads(['all', 'limit', 'filters']), (request) => {
    const limit = Math.max(0, integer(request, 'limit') ?? 0)
    const listsAll = flag(request, 'all') || limit > 0 || filtersOf(request).has('status')
    const listed = engine.containers.filter((each) => isActive(each) || listsAll)
    return listed
      .filter(matcherOf(request, filters))
      .slice(-limit)
      .reverse()
      .map(summarizeContainer)
  })
  app.get('/containers/:id/json', (request) => inspectContainer(find(request)))

  app.post('/containers/create', reads(['name'], CREATE_REQUEST), async (request, reply) => {
    const body = bodyOf(request, CREATE_REQUEST)
    const bindings = Object.values(body.HostConfig.PortBindings).flat()
    for (const binding of bindings)
      binding.HostPort = await chooseHostPort(engine, binding.HostPort, bindings)

    const options = containerOptionsOf(body, nameOf(request), (each) => networks.find(each).name)
    for (const [name, labels] of options.volumes) engine.volumes.create(name, labels)
    const container = engine.create(options)
    if (options.removesOnExit === true)
      void engine.events
        .next(container, ['destroy'])
        .then(() => removeAnonymousVolumes(engine, container))

    for (const text of valueWarningsOf(body)) warn(request, text)
    return reply.code(201).send({ Id: container.id, Warnings: warningsOf(request) })
  })

  app.post('/containers/:id/wait', reads(['condition']), async (request, reply) => {
    const exit = waitFor(engine, find(request), parameter(request, 'condition') || 'not-running')

    // `docker run` starts the container only when it has these headers.
    reply.hijack().raw.writeHead(200, { 'content-type': 'application/json' }).flushHeaders()
    reply.raw.end(JSON.stringify({ StatusCode: await exit }))
  })

  app.delete('/containers/:id', reads(['force', 'v']), async (request, reply) => {
    const container = find(request)
    if (container.isRunning && !flag(request, 'force')) container.expectStatus('exited')

    await engine.remove(container)
    if (flag(request, 'v')) removeAnonymousVolumes(engine, container)
    return reply.code(204).send()
  })
  app.post('/containers/prune', reads(['filters']), async (request, reply) => {
    const selected = engine.containers.filter(matcherOf(request, filters))
    const stopped = selected.filter((each) => !isActive(each))
    await Promise.all(stopped.map((container) => engine.remove(container)))
    return reply.send({ ContainersDeleted: stopped.map(({ id }) => id), SpaceReclaimed: 0 })
  })
}

function addActionRoutes(app: FastifyInstance, engine: Engine): void {
  /** `change` returns false if the container was already in that state. */
  const action = (
    name: string,
    query: readonly string[],
    change: (container: Container, request: FastifyRequest) => unknown,
  ): void => {
    app.post(`/containers/:id/${name}`, reads(query), async (request, reply) =>
      reply
        .code((await change(engine.find(parameter(request, 'id')), request)) === false ? 304 : 204)
        .send(),
    )
  }

  const stopOf = (container: Container, request: FastifyRequest): [number, number] =>
    stopArguments(container, parameter(request, 'signal'), integer(request, 't'))
  action('start', [], (container) => container.start())
  action('stop', ['signal', 't'], async (container, request) => {
    const hasStopped = await container.stop(...stopOf(container, request))
    if (hasStopped) engine.events.record(container, 'stop')
    return hasStopped
  })
  action('restart', ['signal', 't'], async (container, request) => {
    await container.restart(...stopOf(container, request))
    engine.events.record(container, 'restart')
  })
  action('kill', ['signal'], (container, request) => kill(container, parameter(request, 'signal')))
  action('pause', [], (container) => container.pause())
  action('unpause', [], (container) => container.resume())
  action('rename', ['name'], (container, request) => rename(engine, container, nameOf(request)))
}

function isActive({ isRunning, status }: Container): boolean {
  return isRunning || status === 'restarting'
}

function nameOf(request: FastifyRequest): string {
  return parameter(request, 'name').replace(/^\//, '')
}

/** Replaces a range such as `9092-9099` with its first free port. Throws `KafketteError`. */
async function chooseHostPort(
  engine: Engine,
  given: string,
  ownBindings: readonly { readonly HostPort: string }[],
): Promise<string> {
  const [, first, last = ''] = /^(\d+)-(\d+)$/.exec(given) ?? []
  if (first === undefined) return given

  // A container that has not started does not listen yet.
  const isReserved = (port: number): boolean =>
    ownBindings.some(({ HostPort }) => HostPort === String(port)) ||
    engine.containers.some(({ spec }) => spec.ports.some(({ published }) => published === port))
  for (let port = parsePort(first); port <= parsePort(last); port += 1) {
    if ((await isFree(LOOPBACK, port)) && !isReserved(port)) return String(port)
  }
  throw new KafketteError('CONTAINER_STATE', `No host port of the range ${given} is free`)
}

/** Compose creates a replacement under a temporary name, and renames it before it starts. */
function rename(engine: Engine, container: Container, name: string): void {
  const { spec } = container
  checkName(name)
  if (container.isRunning)
    throw new KafketteError('UNSUPPORTED', 'Kafkette cannot rename a running container')
  if (engine.containers.some((each) => each.spec.name === name))
    throw new KafketteError('CONTAINER_STATE', `The container name "/${name}" is already in use`)

  const names = spec.names.filter((each) => each !== spec.name.toLowerCase())
  container.spec = { ...spec, name, names: [...new Set([...names, name.toLowerCase()])] }
  engine.events.record(container, 'rename')
}

/** Returns the exit code. Throws `ConfigError`. */
function waitFor(
  engine: Engine,
  container: Container,
  condition: string,
): Promise<number> | number {
  if (!['not-running', 'next-exit', 'removed'].includes(condition))
    throw new ConfigError(
      `Expected the condition not-running, next-exit or removed, found "${condition}"`,
    )
  if (condition === 'not-running' && !container.isRunning) return container.exitCode

  const actions = condition === 'removed' ? ['destroy'] : ['die', 'destroy']
  return engine.events
    .next(container, actions)
    .then(({ attributes }) => Number(attributes['exitCode'] ?? container.exitCode))
}
