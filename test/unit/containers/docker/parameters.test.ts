import { expect, it } from 'vitest'
import { IDLE, IMAGE, startOfflineDocker } from '../../../support/compose/docker-client.ts'

const warningFor = (names: string) => `ignoring ${names}: there is no container runtime`

it.each([
  [{ User: 'root', AttachStdout: true, StopTimeout: 5 }, null],
  [{ HostConfig: { Memory: 0, MemorySwappiness: -1, Dns: [], Sysctls: {}, Init: null } }, null],
  [{ HostConfig: { LogConfig: { Type: 'none' }, Ulimits: [{ Name: '', Soft: 0 }] } }, null],
  [{ User: 'app', HostConfig: { Memory: 1 } }, 'User, Memory'],
  [{ HostConfig: { Tmpfs: { '/run': '' } } }, 'Tmpfs'],
  [{ cmd: ['true'], Healthcheck: { Command: 'true' } }, 'cmd, Healthcheck.Command'],
  [
    { HostConfig: { Mounts: [{ Type: 'volume', Target: '/a', VolumeOptions: { Subpath: 'b' } }] } },
    'Mounts.VolumeOptions.Subpath',
  ],
  [
    { NetworkingConfig: { EndpointsConfig: { bridge: { MacAddress: '02:42:ac:11:00:02' } } } },
    'NetworkingConfig.EndpointsConfig.MacAddress',
  ],
])('warns that of the definition %j it ignores %s', async (fields, ignored) => {
  const { call, printed } = await startOfflineDocker()

  const { json } = await call('POST /containers/create', { Image: IMAGE, ...fields })

  const warnings = ignored === null ? [] : [warningFor(ignored)]
  expect(json.Warnings).toEqual(warnings)
  expect(printed).toEqual(warnings.map((text) => `warning: ${text}`))
})

it.each([
  ['GET /containers/json?all=1&newest=0', undefined, null],
  ['GET /containers/json?newest=1', undefined, 'newest'],
  ['GET /version?all=1', undefined, 'all'],
  ['GET /networks/bridge?scope=local', undefined, null],
  ['GET /networks/bridge?scope=swarm', undefined, 'scope'],
  ['POST /containers/kafka/start', { Binds: ['/a:/b'] }, 'Binds'],
  ['POST /containers/kafka/exec', { Cmd: ['id'], User: 'app' }, 'User'],
  ['POST /networks/create', { Name: 'shop', Driver: 'bridge', Internal: true }, 'Internal'],
  ['POST /volumes/create', { Name: 'data', Driver: 'nfs' }, 'Driver'],
  ['POST /volumes/create?Name=data', { Name: 'data' }, null],
])('serves %s with %j, and warns of %s', async (route, body, ignored) => {
  const { call, run, printed } = await startOfflineDocker()
  await run('kafka', IMAGE, {}, IDLE)

  expect((await call(route, body)).status).toBeLessThan(400)
  expect(printed).toEqual(ignored === null ? [] : [`warning: ${warningFor(ignored)}`])
})

it('rejects the removal of a link by name, and keeps the container', async () => {
  const { call, run, engine } = await startOfflineDocker()
  await run('kafka', IMAGE, {}, IDLE)

  expect(await call('DELETE /containers/kafka?force=1&link=1')).toMatchObject({
    status: 501,
    json: { message: expect.stringContaining('"link"') },
  })
  expect(engine.containers).toHaveLength(1)
})

it('warns of a deeply nested field without following it', async () => {
  const { call } = await startOfflineDocker()
  const Extra: unknown = JSON.parse(`${'['.repeat(50)}${']'.repeat(50)}`)

  const { json } = await call('POST /containers/create', { Image: IMAGE, Extra })

  expect(json.Warnings).toEqual([warningFor('Extra')])
})
