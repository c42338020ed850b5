import { expect, it } from 'vitest'
import {
  hostConfig,
  IDLE,
  IMAGE,
  startOfflineDocker,
} from '../../../support/compose/docker-client.ts'

async function startWithNetwork() {
  const docker = await startOfflineDocker()
  const created = await docker.call('POST /networks/create', {
    Name: 'shop',
    Labels: { suite: 'a' },
  })
  const statusOf = async (route: string, body?: object) => (await docker.call(route, body)).status
  return { ...docker, statusOf, id: created.json.Id as string }
}

it('finds a network by its name, or by at least twelve digits of its ID', async () => {
  const { call, statusOf, id } = await startWithNetwork()

  for (const reference of ['shop', id, id.slice(0, 12)])
    expect((await call(`GET /networks/${reference}`)).json).toMatchObject({ Name: 'shop', Id: id })
  expect(await statusOf(`GET /networks/${id.slice(0, 11)}`)).toBe(404)
})

it('rejects a second network with the same name, and a container on an unknown one', async () => {
  const { statusOf } = await startWithNetwork()

  expect(await statusOf('POST /networks/create', { Name: 'shop' })).toBe(409)
  expect(
    await statusOf('POST /containers/create', { Image: IMAGE, ...hostConfig('billing') }),
  ).toBe(404)
})

it('removes a network only if it is not predefined and has no running container', async () => {
  const { call, run, statusOf, id } = await startWithNetwork()
  await run('kafka', IMAGE, {}, { ...IDLE, ...hostConfig(id) })

  expect(Object.values((await call('GET /networks/shop')).json.Containers)).toEqual([
    { Name: 'kafka', IPv4Address: '192.0.2.2/24' },
  ])
  expect(await statusOf('DELETE /networks/shop')).toBe(403)
  expect(await statusOf('DELETE /networks/bridge')).toBe(403)

  await call('POST /containers/kafka/kill')
  expect(await statusOf('DELETE /networks/shop')).toBe(204)
  expect(await statusOf('GET /networks/shop')).toBe(404)
})

it.each([
  [{ name: ['^(shop|host)$'] }, 'host shop'],
  [{ type: ['custom'] }, 'shop'],
  [{ dangling: ['true'] }, 'shop'],
  [{ driver: ['bridge'] }, 'bridge shop'],
  [{ scope: ['swarm'] }, ''],
  [{ until: ['1h'] }, ''],
])('lists the networks that match %j: "%s"', async (filters, names) => {
  const { call } = await startWithNetwork()

  const { json } = await call(
    `GET /networks?filters=${encodeURIComponent(JSON.stringify(filters))}`,
  )

  expect(json.map(({ Name }: { Name: string }) => Name).join(' ')).toBe(names)
})

it('prunes the unused networks that match the filters', async () => {
  const { call } = await startWithNetwork()
  await call('POST /networks/create', { Name: 'billing' })
  const prune = async (query: string) =>
    (await call(`POST /networks/prune${query}`)).json.NetworksDeleted

  expect(await prune(`?filters=${encodeURIComponent('{"label":["suite=a"]}')}`)).toEqual(['shop'])
  expect(await prune('')).toEqual(['billing'])
  expect((await call('GET /networks')).json).toMatchObject(
    ['bridge', 'host', 'none'].map((Name) => ({ Name })),
  )
})

it('connects and disconnects a container only while it is not running', async () => {
  const { call, inspect, statusOf } = await startWithNetwork()
  await call('POST /containers/create?name=kafka', { Image: IMAGE, ...IDLE })
  const body = { Container: 'kafka', EndpointConfig: { Aliases: ['broker'] } }

  expect(await statusOf('POST /networks/shop/connect', body)).toBe(200)
  expect(await statusOf('POST /networks/bridge/disconnect', body)).toBe(200)

  await call('POST /containers/kafka/start')
  expect(await statusOf('POST /networks/bridge/connect', body)).toBe(501)
  expect(await statusOf('POST /networks/shop/disconnect', body)).toBe(501)
  expect((await inspect('kafka')).NetworkSettings.Networks).toEqual({
    shop: expect.objectContaining({ Aliases: expect.arrayContaining(['kafka', 'broker']) }),
  })
})
