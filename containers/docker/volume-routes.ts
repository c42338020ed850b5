// The routes of volumes.
import { randomBytes } from 'node:crypto'
import type { FastifyInstance } from 'fastify'
import * as v from 'valibot'
import type { Container } from '../engine/container.ts'
import type { Engine } from '../engine/engine.ts'
import type { Volume } from '../engine/volumes.ts'
import { filtersOf, labelFilters, matcherOf, nameFilter, type Filters } from './filters.ts'
import { reads } from './parameters.ts'
import { bodyOf, flag, isTrue, LABELS, parameter, TEXT } from './requests.ts'

const ANONYMOUS_LABEL = 'com.docker.volume.anonymous'
const CREATE_REQUEST = v.object({ Name: TEXT, Labels: LABELS })

export function addVolumeRoutes(app: FastifyInstance, engine: Engine): void {
  const isUnused = (volume: Volume): boolean => engine.volumes.usersOf(volume).length === 0
  const filters: Filters<Volume> = {
    ...labelFilters((volume) => volume.labels),
    name: nameFilter((volume) => [volume.name]),
    driver: (value) => () => value === 'local',
    dangling: (value) => (volume) => isUnused(volume) === isTrue(value),
    all: (value) => (volume) => isTrue(value) || isAnonymous(volume),
  }

  app.get('/volumes', reads(['filters']), (request) => ({
    Volumes: engine.volumes.all.filter(matcherOf(request, filters)).map(describeVolume),
    Warnings: [],
  }))
  app.get('/volumes/:name', (request) =>
    describeVolume(engine.volumes.find(parameter(request, 'name'))),
  )

  app.post('/volumes/create', reads([], CREATE_REQUEST), (request, reply) => {
    const { Name: name, Labels } = bodyOf(request, CREATE_REQUEST)
    const volume = engine.volumes.create(...volumeDefinition(name, Labels))
    return reply.code(201).send(describeVolume(volume))
  })

  app.delete('/volumes/:name', reads(['force']), (request, reply) => {
    const name = parameter(request, 'name')
    if (!flag(request, 'force') || engine.volumes.all.some((each) => each.name === name))
      engine.volumes.remove(name)
    return reply.code(204).send()
  })
  app.post('/volumes/prune', reads(['filters']), (request) => {
    const candidates = engine.volumes.all.filter(
      (volume) => isUnused(volume) && (filtersOf(request).has('all') || isAnonymous(volume)),
    )
    const names = candidates.filter(matcherOf(request, filters)).map(({ name }) => name)
    for (const name of names) engine.volumes.remove(name)
    return { VolumesDeleted: names, SpaceReclaimed: 0 }
  })
}

/** A volume without a name gets a random one, and a label that lets a prune remove it. */
export function volumeDefinition(
  name: string,
  labels: Volume['labels'],
): [name: string, labels: Volume['labels']] {
  if (name !== '') return [name, labels]
  return [randomBytes(32).toString('hex'), { ...labels, [ANONYMOUS_LABEL]: '' }]
}

/** Removes those of a removed container that no other container uses. */
export function removeAnonymousVolumes({ volumes }: Engine, { spec }: Container): void {
  for (const volume of volumes.all.filter(({ name }) => spec.files.volumes.includes(name))) {
    if (isAnonymous(volume) && volumes.usersOf(volume).length === 0) volumes.remove(volume.name)
  }
}

function isAnonymous({ labels }: Volume): boolean {
  return ANONYMOUS_LABEL in labels
}

/** It has no mount point, because a client must not change its files. */
function describeVolume({ name, labels, createdAt }: Volume): object {
  return {
    Name: name,
    Driver: 'local',
    Mountpoint: '',
    CreatedAt: createdAt.toISOString(),
    Labels: labels,
    Scope: 'local',
    Options: {},
  }
}
