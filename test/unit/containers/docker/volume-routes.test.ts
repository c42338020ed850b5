import { expect, it } from 'vitest'
import { IDLE, IMAGE, startOfflineDocker } from '../../../support/compose/docker-client.ts'

const queryOf = (filters: object) => `filters=${encodeURIComponent(JSON.stringify(filters))}`

/** The container `kafka` mounts `data` and an anonymous volume, and nothing mounts `spare`. */
async function startWithVolumes(more: object = {}) {
  const docker = await startOfflineDocker()
  await docker.call('POST /volumes/create', { Name: 'spare', Labels: { suite: 'a' } })
  const Mounts = [
    { Type: 'volume', Source: 'data', Target: '/data', VolumeOptions: { Labels: { suite: 'b' } } },
  ]
  await docker.run(
    'kafka',
    IMAGE,
    {},
    { ...IDLE, Volumes: { '/cache': {} }, HostConfig: { Mounts, ...more } },
  )

  const list = async (filters: object = {}) => {
    const { Volumes } = (await docker.call(`GET /volumes?${queryOf(filters)}`)).json
    const names: string[] = Volumes.map(({ Name }: { Name: string }) => Name)
    return names.join(' ').replace(/\w{64}/, 'anonymous')
  }
  return { ...docker, list }
}

it('describes a volume, and the mounts of its container', async () => {
  const { call, inspect } = await startWithVolumes()

  expect((await call('GET /volumes/data')).json).toMatchObject({
    Name: 'data',
    Labels: { suite: 'b' },
  })
  expect((await call('GET /volumes/absent')).status).toBe(404)
  expect((await inspect('kafka')).Mounts).toMatchObject([
    { Type: 'volume', Destination: '/cache' },
    { Type: 'volume', Destination: '/data', Name: 'data' },
  ])
})

it.each([
  [{}, 'spare anonymous data'],
  [{ label: ['suite=a'] }, 'spare'],
  [{ name: ['^da(ta)$'] }, 'data'],
  [{ dangling: ['true'] }, 'spare'],
  [{ dangling: ['false'] }, 'anonymous data'],
  [{ driver: ['nfs'] }, ''],
])('lists the volumes that match %j: "%s"', async (filters, names) => {
  expect(await (await startWithVolumes()).list(filters)).toBe(names)
})

it.each([
  ['spare', 204],
  ['data', 409],
  ['data?force=1', 409],
  ['absent', 404],
  ['absent?force=1', 204],
])('responds to the removal of %s with %i', async (path, status) => {
  const { call } = await startWithVolumes()

  expect((await call(`DELETE /volumes/${path}`)).status).toBe(status)
})

it.each([
  ['', 'spare anonymous data'],
  ['&v=1', 'spare data'],
])('leaves, after the removal of a container "%s", the volumes %s', async (query, names) => {
  const { call, list } = await startWithVolumes()

  await call(`DELETE /containers/kafka?force=1${query}`)

  expect(await list()).toBe(names)
})

it('removes the anonymous volumes of a container that removes itself', async () => {
  const { call, list } = await startWithVolumes({ AutoRemove: true })

  await call('POST /containers/kafka/kill')

  await expect.poll(list).toBe('spare data')
})

it.each([
  [{}, 'spare data'],
  [{ all: ['false'] }, 'spare data'],
  [{ all: ['true'] }, ''],
  [{ all: ['true'], 'label!': ['suite=b'] }, 'data'],
])('leaves, after a prune with %j, the volumes "%s"', async (filters, names) => {
  const { call, list } = await startWithVolumes()
  await call('DELETE /containers/kafka?force=1')

  await call(`POST /volumes/prune?${queryOf(filters)}`)

  expect(await list()).toBe(names)
})
