// The route that streams the changes of containers.
import { once } from 'node:events'
import type { FastifyInstance } from 'fastify'
import { KafketteError } from '../../src/base/errors.ts'
import { within } from '../../src/real/until.ts'
import type { ContainerEvent } from '../engine/container-events.ts'
import type { Engine } from '../engine/engine.ts'
import { isImage, labelFilters, matcherOf, type Filters } from './filters.ts'
import { reads, warn } from './parameters.ts'
import { parameter, timeOf } from './requests.ts'

const ACTION = /^(create|rename|(re)?start|(un)?pause|health_status.*|die|stop|destroy)$/

const FILTERS: Filters<ContainerEvent> = {
  ...labelFilters((event) => event.attributes),
  type: (value) => {
    if (value === 'container') return () => true
    throw new KafketteError('UNSUPPORTED', `Kafkette reports no events of the type "${value}"`)
  },
  scope: (value) => () => value === 'local',
  event: (value, request) => {
    if (!ACTION.test(value)) warn(request, `Kafkette reports no event "${value}"`)
    return (event) => `${event.action}:`.startsWith(`${value}:`)
  },
  container: (value) => (event) =>
    [event.id, event.attributes['name']].some((each) => each?.startsWith(value)),
  image: (value) => (event) => isImage(event.attributes['image'], value),
}

export function addEventRoutes(app: FastifyInstance, engine: Engine): void {
  app.get('/events', reads(['since', 'until', 'filters']), async (request, reply) => {
    const matches = matcherOf(request, FILTERS)
    const sinceMs = timeOf(parameter(request, 'since')) ?? 0
    const untilMs = timeOf(parameter(request, 'until')) ?? Infinity
    const send = (event: ContainerEvent): void => {
      if (event.timeMs >= sinceMs && event.timeMs <= untilMs && matches(event))
        reply.raw.write(lineOf(event))
    }

    reply.hijack().raw.writeHead(200, { 'content-type': 'application/json' }).flushHeaders()
    if (sinceMs > 0 || untilMs < Infinity) engine.events.recent.forEach(send)

    engine.events.on('event', send)
    await within({ timeoutMs: untilMs - Date.now() }, once(reply.raw, 'close'))
    engine.events.off('event', send)
    reply.raw.end()
  })
}

function lineOf({ id, action, attributes, timeMs }: ContainerEvent): string {
  const message = {
    Type: 'container',
    Action: action,
    Actor: { ID: id, Attributes: attributes },
    // Older clients read these two names.
    id,
    status: action,
    scope: 'local',
    time: Math.floor(timeMs / 1000),
    timeNano: timeMs * 1e6,
  }
  return `${JSON.stringify(message)}\n`
}
