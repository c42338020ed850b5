import { json } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import { idOfName } from '../../../../containers/docker/container-json.ts'
import {
  hostConfig,
  IDLE,
  IMAGE,
  startOfflineDocker,
} from '../../../support/compose/docker-client.ts'

/** The container `kafka` has this status. */
async function startWith(status: string) {
  const docker = await startOfflineDocker()
  await docker.call('POST /containers/create?name=/kafka', { Image: IMAGE, ...IDLE })
  if (status !== 'created') await docker.call('POST /containers/kafka/start')
  if (status === 'paused') await docker.call('POST /containers/kafka/pause')
  if (status === 'exited') await docker.call('POST /containers/kafka/kill')
  return docker
}

it('responds to each change of state as Docker does', async () => {
  const { call, inspect } = await startWith('created')
  const steps = [
    ['stop', 304, 'created', 0],
    ['kill', 409, 'created', 0],
    ['start', 204, 'running', 0],
    ['start', 304, 'running', 0],
    ['unpause', 409, 'running', 0],
    ['pause', 204, 'paused', 0],
    ['unpause', 204, 'running', 0],
    ['kill?signal=SIGSTOP', 204, 'paused', 0],
    ['kill?signal=18', 204, 'running', 0],
    ['kill?signal=HUP', 501, 'running', 0],
    ['kill?signal=term', 204, 'exited', 143],
    ['restart', 204, 'running', 0],
    ['kill', 204, 'exited', 137],
    ['start', 204, 'running', 0],
    ['stop', 204, 'exited', 143],
    ['start', 204, 'running', 0],
    ['stop?t=0', 204, 'exited', 137],
    ['start', 204, 'running', 0],
    ['stop?t=-1', 204, 'exited', 143],
    ['start', 204, 'running', 0],
    ['stop?t=soon', 400, 'running', 0],
    ['stop?signal=SIGUSR1', 501, 'running', 0],
    ['restart?signal=SIGUSR1', 501, 'running', 0],
    ['stop?signal=SIGKILL', 204, 'exited', 137],
    ['start', 204, 'running', 0],
    ['stop?signal=2', 204, 'exited', 130],
  ] as const

  const results = []
  for (const [action] of steps) {
    const { status } = await call(`POST /containers/kafka/${action}`)
    const { State } = await inspect('kafka')
    results.push([action, status, State.Status, State.ExitCode])
  }

  expect(results).toEqual(steps)
})

it.each([
  ['running', '', 409, 200],
  ['paused', '?force=false', 409, 200],
  ['running', '?force=1', 204, 404],
  ['exited', '', 204, 404],
])(
  'responds to the removal of a %s container "%s" with %i',
  async (status, query, removal, inspection) => {
    const { call } = await startWith(status)

    expect((await call(`DELETE /containers/kafka${query}`)).status).toBe(removal)
    expect((await call('GET /containers/kafka/json')).status).toBe(inspection)
  },
)

it.each([
  ['running', '', 143],
  ['exited', '', 137],
  ['exited', '?condition=next-exit', 143],
  ['created', '?condition=next-exit', 143],
])(
  'waits for a %s container "%s", and reports the exit code %i',
  async (status, query, StatusCode) => {
    const { open, call } = await startWith(status)

    const response = await open(`POST /containers/kafka/wait${query}`)
    await call('POST /containers/kafka/start')
    await call('POST /containers/kafka/stop')

    expect(await json(response)).toEqual({ StatusCode })
  },
)

it.each([
  [{ StopSignal: 'SIGKILL' }, 'stop', 137],
  [{ StopSignal: '9' }, 'restart', 137],
  [{ StopSignal: 'KILL' }, 'stop?signal=TERM', 143],
  [{ StopSignal: 'SIGQUIT' }, 'stop', 143],
  [{ StopTimeout: 0 }, 'stop', 137],
  [{ StopTimeout: 0 }, 'stop?t=5', 143],
  [{}, 'restart?signal=KILL', 137],
  [{}, 'restart?signal=INT', 130],
])('ends a container with %j after "%s" with the code %i', async (fields, action, exitCode) => {
  const { engine, call, run } = await startOfflineDocker()
  await run('kafka', IMAGE, {}, { ...IDLE, ...fields })
  const exit = engine.find('kafka').nextExit

  await call(`POST /containers/kafka/${action}`)

  expect(await exit).toBe(exitCode)
})

it('waits for the removal of a container beyond its exits', async () => {
  const { open, call } = await startWith('running')
  const response = await open('POST /containers/kafka/wait?condition=removed')

  await call('POST /containers/kafka/restart')
  await call('DELETE /containers/kafka?force=1')

  expect(await json(response)).toEqual({ StatusCode: 137 })
})

it('rejects an unknown condition of a wait', async () => {
  const { call } = await startWith('running')

  expect((await call('POST /containers/kafka/wait?condition=healthy')).status).toBe(400)
})

it('renames a container that is not running, to a name that is free', async () => {
  const { engine, call } = await startWith('created')
  const rename = async (name: string) =>
    (await call(`POST /containers/${engine.containers[0]!.id}/rename?name=${name}`)).status

  expect([await rename('kafka'), await rename('.'), await rename('Broker')]).toEqual([
    409, 400, 204,
  ])
  expect(engine.find('Broker').spec.names).toContain('broker')
  expect(engine.find('Broker').spec.names).not.toContain('kafka')

  await call('POST /containers/Broker/start')
  expect(await rename('kafka')).toBe(501)
})

describe('the description of a container', () => {
  it('has no process ID, and its published ports only while it runs', async () => {
    const { engine, inspect } = await startWith('running')
    const container = engine.find('kafka')
    container.spec = {
      ...container.spec,
      ports: [{ target: 9092, published: 20_001, count: 1, hostIp: null }],
    }

    const running = await inspect('kafka')
    expect(running.State).toMatchObject({
      Running: true,
      Pid: 0,
      FinishedAt: '0001-01-01T00:00:00Z',
    })
    expect(running.State).not.toHaveProperty('Health')
    expect(running.NetworkSettings.Ports).toEqual({
      '9092/tcp': [{ HostIp: '127.0.0.1', HostPort: '20001' }],
    })

    await container.stop(0)
    expect((await inspect('kafka')).NetworkSettings.Ports).toEqual({})
  })

  it.each([
    ['created', /^Created$/],
    ['running', /^Up \d+ seconds$/],
    ['paused', /^Up \d+ seconds \(Paused\)$/],
    ['exited', /^Exited \(137\)$/],
  ])('that is %s is listed as %s', async (status, text) => {
    const { call } = await startWith(status)

    expect((await call('GET /containers/json?all=1')).json).toMatchObject([
      { Names: ['/kafka'], State: status, Status: expect.stringMatching(text) },
    ])
  })
})

describe('filters', () => {
  async function startThree() {
    const docker = await startOfflineDocker()
    await docker.call('POST /networks/create', { Name: 'shop' })
    await docker.run('kafka', IMAGE, {}, { ...IDLE, Labels: { suite: 'a', team: 'x=y' } })
    await docker.run(
      'my-kafka-2',
      'apache/kafka',
      {},
      {
        ...IDLE,
        Labels: { suite: 'b' },
        ExposedPorts: { '53/udp': {} },
        ...hostConfig('shop', [], { Binds: ['data:/data'] }),
      },
    )
    await docker.call('POST /containers/create?name=zk', {
      Image: 'zookeeper',
      Labels: { suite: 'a' },
    })
    return docker
  }

  const queryOf = (filters: object) => `filters=${encodeURIComponent(JSON.stringify(filters))}`

  it('select the running containers, newest first, unless they name a status', async () => {
    const { engine, call } = await startThree()
    engine.find('kafka').health = 'healthy'
    const cases: [object, string][] = [
      [{}, 'my-kafka-2 kafka'],
      [{ name: [] }, 'my-kafka-2 kafka'],
      [{ status: ['created'] }, 'zk'],
      [{ status: { created: true, running: true } }, 'zk my-kafka-2 kafka'],
      [{ id: [engine.find('kafka').id.slice(0, 12)] }, 'kafka'],
      [{ name: ['kafka'] }, 'my-kafka-2 kafka'],
      [{ name: ['^/?kafka'] }, 'kafka'],
      [{ name: ['kafka$'] }, 'kafka'],
      [{ name: ['^(kafka|other)$'] }, 'kafka'],
      [{ name: ['^/my-.*\\d$'] }, 'my-kafka-2'],
      [{ name: ['*kafka*'] }, ''],
      [{ name: ['(.*.*){20}x'] }, ''],
      [{ before: ['my-kafka-2'] }, 'kafka'],
      [{ since: ['kafka'] }, 'my-kafka-2'],
      [{ volume: ['data'] }, 'my-kafka-2'],
      [{ volume: ['/data'] }, 'my-kafka-2'],
      [{ expose: ['9092'] }, 'my-kafka-2 kafka'],
      [{ expose: ['50-60/udp'] }, 'my-kafka-2'],
      [{ expose: ['53'] }, ''],
      [{ publish: ['9092'] }, ''],
      [{ 'is-task': ['true'] }, ''],
      [{ network: [idOfName('shop')] }, 'my-kafka-2'],
      [{ ancestor: [`sha256:${idOfName(IMAGE)}`] }, 'kafka'],
      [{ label: ['suite'] }, 'my-kafka-2 kafka'],
      [{ label: ['suite=b'] }, 'my-kafka-2'],
      [{ label: ['suite', 'team=x=y'] }, 'kafka'],
      [{ label: ['constructor'] }, ''],
      [{ health: ['healthy'] }, 'kafka'],
      [{ health: ['none'] }, 'my-kafka-2'],
      [{ ancestor: ['confluentinc/cp-kafka'] }, 'kafka'],
      [{ ancestor: ['apache/kafka', 'confluentinc/cp'] }, 'my-kafka-2'],
      [{ network: ['shop'] }, 'my-kafka-2'],
      [{ network: ['shop'], label: ['suite=a'] }, ''],
    ]

    const results = []
    for (const [filters] of cases) {
      const listed: { Names: string[] }[] = (await call(`GET /containers/json?${queryOf(filters)}`))
        .json
      results.push([filters, listed.map(({ Names }) => Names[0]?.slice(1)).join(' ')])
    }

    expect(results).toEqual(cases)
  })

  it.each([
    [{ isolation: ['hyperv'] }, 'does not support the filter "isolation"'],
    [{ toString: ['kafka'] }, 'does not support the filter "toString"'],
    [{ expose: ['http'] }, 'Expected a port'],
    [{ until: ['yesterday'] }, '"yesterday"'],
    [{ name: 'kafka' }, 'Invalid filters: name must be'],
  ])('are rejected if they are %j', async (filters, text) => {
    const { call } = await startOfflineDocker()

    expect(await call(`GET /containers/json?${queryOf(filters)}`)).toMatchObject({
      status: 400,
      json: { message: expect.stringContaining(text) },
    })
  })

  it('apply before the limit, which includes containers that are not running', async () => {
    const { call } = await startThree()
    await call('POST /containers/kafka/kill')
    const list = async (query: string) =>
      (await call(`GET /containers/json?${query}`)).json.map(({ Names }: { Names: string[] }) =>
        Names.join(),
      )

    expect(await list('limit=2')).toEqual(['/zk', '/my-kafka-2'])
    expect(await list('limit=-1')).toEqual(['/my-kafka-2'])
    expect(await list(`limit=1&${queryOf({ exited: ['137'] })}`)).toEqual(['/kafka'])
  })

  it.each([
    [{ until: ['1h30m'] }, 0],
    [{ until: ['2001-01-01T00:00:00Z'] }, 0],
    [{ until: ['99999999999'] }, 1],
    [{ 'label!': ['suite=a'] }, 0],
    [{ 'label!': ['suite=b'] }, 1],
  ])('that are %j let a prune remove %i containers', async (filters, count) => {
    const { call } = await startThree()

    const { json } = await call(`POST /containers/prune?${queryOf(filters)}`)

    expect(json.ContainersDeleted).toHaveLength(count)
  })

  it('limit a prune, which spares running containers', async () => {
    const { engine, call } = await startThree()
    const prune = async (label: string) =>
      (await call(`POST /containers/prune?${queryOf({ label: [label] })}`)).json.ContainersDeleted
    const { id } = engine.find('zk')

    expect(await prune('suite=b')).toEqual([])
    expect(await prune('suite=a')).toEqual([id])
    expect(engine.containers).toHaveLength(2)
  })
})
