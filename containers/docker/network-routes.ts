// The routes of networks. A network is only a name that its containers share.
import type { FastifyInstance } from 'fastify'
import * as v from 'valibot'
import { KafketteError } from '../../src/base/errors.ts'
import { BRIDGE, type Container } from '../engine/container.ts'
import type { Engine } from '../engine/engine.ts'
import { idOfName } from './container-json.ts'
import {
  bodyOf,
  ENDPOINT,
  hasLabel,
  LABELS,
  matchesName,
  parameter,
  select,
  type Filters,
} from './requests.ts'

const PREDEFINED = [BRIDGE, 'host', 'none']
const SHORT_ID_LENGTH = 12
const CREATE_REQUEST = v.object({ Name: v.string(), Labels: LABELS })
const CONNECT_REQUEST = v.object({ Container: v.string(), EndpointConfig: ENDPOINT })

export class Networks {
  /** The labels of each network, by its name. */
  readonly labels = new Map<string, Readonly<Record<string, string>>>()

  constructor(engine: Engine) {
    const used = engine.containers.flatMap(({ networks }) => [...networks])
    for (const name of [...PREDEFINED, ...used]) this.labels.set(name, {})
  }

  /** Accepts a name or an ID. Throws `KafketteError` NOT_FOUND. */
  nameOf(reference: string): string {
    const hasId = (name: string): boolean =>
      reference.length >= SHORT_ID_LENGTH && idOfName(name).startsWith(reference)
    const found = this.labels.has(reference) ? reference : [...this.labels.keys()].find(hasId)
    if (found === undefined) throw new KafketteError('NOT_FOUND', `network ${reference} not found`)
    return found
  }
}

export function addNetworkRoutes(app: FastifyInstance, engine: Engine, networks: Networks): void {
  const { labels } = networks
  const membersOf = (name: string): Container[] =>
    engine.containers.filter((each) => each.isRunning && each.networks.has(name))
  const isInUse = (name: string): boolean => PREDEFINED.includes(name) || membersOf(name).length > 0
  const describe = (name: string): object => ({
    Name: name,
    Id: idOfName(name),
    Scope: 'local',
    Driver: name === 'host' ? name : BRIDGE,
    IPAM: { Driver: 'default', Config: [{ Subnet: '192.0.2.0/24' }] },
    Labels: labels.get(name),
    Containers: Object.fromEntries(
      membersOf(name).map(({ id, spec, address }) => [
        id,
        { Name: spec.name, IPv4Address: `${address}/24` },
      ]),
    ),
  })
  const filters: Filters<string> = {
    id: (name, value) => idOfName(name).startsWith(value),
    name: matchesName,
    label: (name, value) => hasLabel(labels.get(name) ?? {}, value),
  }

  app.get('/networks', (request) => select(request, [...labels.keys()], filters).map(describe))
  app.get('/networks/:id', (request) => describe(networks.nameOf(parameter(request, 'id'))))

  app.post('/networks/create', (request, reply) => {
    const { Name: name, Labels } = bodyOf(request, CREATE_REQUEST)
    if (labels.has(name))
      throw new KafketteError('CONTAINER_STATE', `network with name ${name} already exists`)

    labels.set(name, Labels)
    return reply.code(201).send({ Id: idOfName(name), Warning: '' })
  })

  for (const action of ['connect', 'disconnect']) {
    app.post(`/networks/:id/${action}`, (request, reply) => {
      const name = networks.nameOf(parameter(request, 'id'))
      const body = bodyOf(request, CONNECT_REQUEST)
      const container = engine.find(body.Container)
      // Its open connections and its servers' addresses would not follow the change.
      if (container.isRunning)
        throw new KafketteError('UNSUPPORTED', `Kafkette cannot ${action} a running container`)

      if (action === 'connect') container.join(name, body.EndpointConfig.Aliases)
      else container.networks.delete(name)
      return reply.send()
    })
  }

  app.delete('/networks/:id', (request, reply) => {
    const name = networks.nameOf(parameter(request, 'id'))
    if (isInUse(name))
      return reply.code(403).send({ message: `network ${name} has active endpoints` })

    labels.delete(name)
    return reply.code(204).send()
  })
  app.post('/networks/prune', (request) => {
    const unused = select(request, [...labels.keys()], filters).filter((name) => !isInUse(name))
    for (const name of unused) labels.delete(name)
    return { NetworksDeleted: unused }
  })
}
