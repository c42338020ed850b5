// The routes of networks. A network is only a name that its containers share.
import type { FastifyInstance } from 'fastify'
import * as v from 'valibot'
import { KafketteError } from '../../src/base/errors.ts'
import { BRIDGE, type Container } from '../engine/container.ts'
import type { Engine } from '../engine/engine.ts'
import { idOfName } from './container-json.ts'
import { labelFilters, matcherOf, nameFilter, untilFilter, type Filters } from './filters.ts'
import { reads, warningsOf } from './parameters.ts'
import { aliasesOf, bodyOf, ENDPOINT, isTrue, LABELS, linksOf, parameter } from './requests.ts'

const PREDEFINED = [BRIDGE, 'host', 'none']
const SHORT_ID_LENGTH = 12
const CREATE_REQUEST = v.object({ Name: v.string(), Labels: LABELS })
const CONNECT_REQUEST = v.object({ Container: v.string(), EndpointConfig: ENDPOINT })

interface Network {
  readonly name: string
  readonly labels: Readonly<Record<string, string>>
  readonly createdAt: Date
}

export class Networks {
  readonly byName = new Map<string, Network>()

  constructor(engine: Engine) {
    const used = engine.containers.flatMap(({ networks }) => [...networks])
    for (const name of [...PREDEFINED, ...used]) this.add(name, {})
  }

  add(name: string, labels: Network['labels']): void {
    this.byName.set(name, { name, labels, createdAt: new Date() })
  }

  /** Accepts a name or an ID. Throws `KafketteError` NOT_FOUND. */
  find(reference: string): Network {
    const hasId = ({ name }: Network): boolean =>
      reference.length >= SHORT_ID_LENGTH && idOfName(name).startsWith(reference)
    const found = this.byName.get(reference) ?? [...this.byName.values()].find(hasId)
    if (found === undefined) throw new KafketteError('NOT_FOUND', `network ${reference} not found`)
    return found
  }
}

export function addNetworkRoutes(app: FastifyInstance, engine: Engine, networks: Networks): void {
  const { byName } = networks
  const membersOf = (name: string): Container[] =>
    engine.containers.filter((each) => each.isRunning && each.networks.has(name))
  const isInUse = (name: string): boolean => PREDEFINED.includes(name) || membersOf(name).length > 0
  const describe = ({ name, labels, createdAt }: Network): object => ({
    Name: name,
    Id: idOfName(name),
    Created: createdAt.toISOString(),
    Scope: 'local',
    Driver: driverOf(name),
    IPAM: { Driver: 'default', Config: [{ Subnet: '192.0.2.0/24' }] },
    Labels: labels,
    Containers: Object.fromEntries(
      membersOf(name).map(({ id, spec, address }) => [
        id,
        { Name: spec.name, IPv4Address: `${address}/24` },
      ]),
    ),
  })
  const filters: Filters<Network> = {
    ...labelFilters((network) => network.labels),
    id: nameFilter((network) => [idOfName(network.name)]),
    name: nameFilter((network) => [network.name]),
    dangling: (value) => (network) => isInUse(network.name) !== isTrue(value),
    driver: (value) => (network) => driverOf(network.name) === value,
    scope: (value) => () => value === 'local',
    type: (value) => (network) =>
      value === (PREDEFINED.includes(network.name) ? 'builtin' : 'custom'),
    until: untilFilter,
  }

  app.get('/networks', reads(['filters']), (request) =>
    [...byName.values()].filter(matcherOf(request, filters)).map(describe),
  )
  app.get('/networks/:id', (request) => describe(networks.find(parameter(request, 'id'))))

  app.post('/networks/create', reads([], CREATE_REQUEST), (request, reply) => {
    const { Name: name, Labels } = bodyOf(request, CREATE_REQUEST)
    if (byName.has(name))
      throw new KafketteError('CONTAINER_STATE', `network with name ${name} already exists`)

    networks.add(name, Labels)
    return reply.code(201).send({ Id: idOfName(name), Warning: warningsOf(request).join('; ') })
  })

  for (const action of ['connect', 'disconnect']) {
    app.post(`/networks/:id/${action}`, reads([], CONNECT_REQUEST), (request, reply) => {
      const { name } = networks.find(parameter(request, 'id'))
      const body = bodyOf(request, CONNECT_REQUEST)
      const container = engine.find(body.Container)
      // Its open connections and its servers' addresses would not follow the change.
      if (container.isRunning)
        throw new KafketteError('UNSUPPORTED', `Kafkette cannot ${action} a running container`)

      const endpoint = body.EndpointConfig
      if (action === 'connect') container.join(name, aliasesOf(endpoint), linksOf(endpoint.Links))
      else container.networks.delete(name)
      return reply.send()
    })
  }

  app.delete('/networks/:id', (request, reply) => {
    const { name } = networks.find(parameter(request, 'id'))
    if (isInUse(name))
      return reply.code(403).send({ message: `network ${name} has active endpoints` })

    byName.delete(name)
    return reply.code(204).send()
  })
  app.post('/networks/prune', reads(['filters']), (request) => {
    const selected = [...byName.values()].filter(matcherOf(request, filters))
    const unused = selected.map(({ name }) => name).filter((name) => !isInUse(name))
    for (const name of unused) byName.delete(name)
    return { NetworksDeleted: unused }
  })
}

function driverOf(name: string): string {
  if (name === 'none') return 'null'
  return name === 'host' ? name : BRIDGE
}
