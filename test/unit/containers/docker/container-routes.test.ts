import { json } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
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
      { ...IDLE, Labels: { suite: 'b' }, ...hostConfig('shop') },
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
    [{ name: 'kafka' }, 'Invalid filters: name must be'],
  ])('are rejected if they are %j', async (filters, text) => {
    const { call } = await startOfflineDocker()

    expect(await call(`GET /containers/json?${queryOf(filters)}`)).toMatchObject({
      status: 400,
      json: { message: expect.stringContaining(text) },
    })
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
