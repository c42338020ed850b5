// In-process workers divide connectors and tasks among themselves, and agree on their state.
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ForwardError, RequestError } from '../../../../../connect/api/errors.ts'
import { createClient } from '../../../../../src/client/index.ts'
import { startCluster, type Cluster } from '../../../../../fixture/index.ts'
import { NodeClock } from '../../../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../../../src/real/node-network.ts'
import { NodeRandom } from '../../../../../src/real/node-random.ts'
import { until } from '../../../../../src/real/until.ts'
import {
  ConnectWorkers,
  countingSource,
  type TestWorker,
} from '../../../../support/connect/connect-workers.ts'

const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
const PUT = { replaces: true, target: null }
let cluster: Cluster
const groups: ConnectWorkers[] = []
let group: ConnectWorkers
let first: TestWorker
let second: TestWorker

beforeAll(async () => {
  cluster = await startCluster({ properties: { 'group.initial.rebalance.delay.ms': '0' } })
  group = new ConnectWorkers({ 'bootstrap.servers': cluster.bootstrapServers })
  groups.push(group)
  first = group.create('w1', ports)
  await first.herder.start()
})
afterAll(async () => {
  await Promise.all(groups.map((each) => each.stop()))
  await cluster.stop()
})

function state(): string {
  const events = [...group.workers.values()].flatMap(({ name, events }) =>
    events.slice(-5).map(({ message }) => `${name}: ${message}`),
  )
  return `${JSON.stringify([...group.owners])}; ${events.join('; ')}`
}

function whenTasks(what: string, count: number, workers: readonly string[]): Promise<unknown> {
  return until({ what, timeoutMs: 15_000, state }, () => {
    const { owners } = group
    const all = [...owners.values()]
    return (
      owners.size === count &&
      all.every((each) => each.length === 1) &&
      workers.every((worker) => all.some((each) => each[0] === worker))
    )
  })
}

describe('a group of workers', () => {
  it('runs the tasks of a connector on its only worker', async () => {
    const { isCreated, info } = await first.herder.put('a', countingSource('a', 3), PUT)
    expect([isCreated, info.name, info.type, info.tasks]).toEqual([true, 'a', 'source', []])
    await whenTasks('tasks of a', 3, ['w1'])
    await until({ what: 'RUNNING', timeoutMs: 5000, state }, () => {
      // A status is visible only after it has been read back from the status topic.
      const connector = first.stores.statuses.connector('a')
      const tasks = [...first.stores.statuses.tasks('a').values()]
      return tasks.length === 3 && [connector, ...tasks].every((each) => each?.state === 'RUNNING')
    })
    expect(first.herder.report('a')).toMatchObject({ name: 'a', type: 'source' })
    expect((await first.herder.info('a')).tasks).toHaveLength(3)
    const metrics = new Map(first.herder.metrics().map(({ name, value }) => [name, value]))
    expect(metrics.get('assigned-tasks')).toBe(3)
    expect(metrics.get('connect-protocol')).toBe('SESSIONED')
    expect(metrics.get('completed-rebalances-total')).toBeGreaterThan(0)
  })

  it('rebalances tasks onto a worker that joins', async () => {
    second = group.create('w2', ports)
    await second.herder.start()
    await whenTasks('tasks on both', 3, ['w1', 'w2'])
    expect(second.herder.connectors()).toEqual(['a'])
  })

  it('lets only the leader change connectors, and forwards to it', async () => {
    const rejected = second.herder.put('b', countingSource('b', 1), PUT)
    await expect(rejected).rejects.toThrow(ForwardError)
    await expect(rejected).rejects.toMatchObject({ url: 'http://w1:8083/' })
    await first.herder.put('b', countingSource('b', 5), PUT)
    await whenTasks('tasks of a and b', 8, ['w1', 'w2'])
    expect(Math.abs(group.loads.w1! - group.loads.w2!)).toBeLessThanOrEqual(1)
  })

  it('reconfigures the tasks when the connector config changes', async () => {
    await first.herder.put('b', countingSource('b', 4, { colour: 'blue' }), PUT)
    await until({ what: 'blue tasks', timeoutMs: 10_000, state }, () => {
      const running = group.runs.filter(
        ({ task, endMs }) => task.startsWith('b-') && endMs === null,
      )
      return running.length === 4 && running.every((run) => run.properties.colour === 'blue')
    })
    await whenTasks('tasks of a and b', 7, ['w1', 'w2'])
  })

  it('stops, restarts and removes connectors', async () => {
    await first.herder.setTarget('b', 'STOPPED')
    await whenTasks('tasks of a', 3, ['w1', 'w2'])
    await second.herder.setTarget('b', 'STARTED')
    await whenTasks('tasks of a and b', 7, ['w1', 'w2'])
    const before = group.runs.length
    const request = { connector: 'a', onlyFailed: false, includeTasks: true }
    const report = await first.herder.restart(request)
    expect(report.tasks.map((each) => each.state)).toEqual([
      'RESTARTING',
      'RESTARTING',
      'RESTARTING',
    ])
    await until(
      { what: 'restarts', timeoutMs: 5000, state },
      () => group.runs.length === before + 3,
    )
    await first.herder.remove('b')
    await whenTasks('tasks of a', 3, ['w1', 'w2'])
    await until({ what: 'no status of b', timeoutMs: 5000, state }, () => {
      return second.stores.statuses.connectors().join() === 'a'
    })
    await expect(first.herder.remove('b')).rejects.toThrow(RequestError)
  })

  it('reassigns the tasks of a departed worker after the scheduled delay', async () => {
    const own = [...group.owners].filter(([, [owner]]) => owner === 'w1').map(([task]) => task)
    await first.herder.stop()
    group.workers.delete('http://w1:8083/')
    await whenTasks('tasks on w2', 3, ['w2'])
    expect(own.length).toBeGreaterThan(0)
    await second.herder.put('c', countingSource('c', 1), PUT)
    await whenTasks('tasks on w2', 4, ['w2'])
  })
})

/** Starts a separate group whose only worker runs connector "a" with two red tasks. */
async function startRedTasks(name: string): Promise<TestWorker> {
  group = new ConnectWorkers({
    'bootstrap.servers': cluster.bootstrapServers,
    'group.id': name,
    'config.storage.topic': `${name}-configs`,
    'offset.storage.topic': `${name}-offsets`,
    'status.storage.topic': `${name}-status`,
  })
  groups.push(group)
  const worker = group.create(name, ports)
  await worker.herder.start()
  await worker.herder.put('a', countingSource('a', 2, { colour: 'red' }), PUT)
  await whenColour('red')
  return worker
}

function whenColour(colour: string, since = 0): Promise<unknown> {
  return until({ what: `${colour} tasks`, timeoutMs: 10_000, state }, () => {
    const running = group.runs.slice(since).filter(({ endMs }) => endMs === null)
    return running.length === 2 && running.every((run) => run.properties.colour === colour)
  })
}

describe('task configs that a delayed write overwrites', () => {
  it("are published again by the connector's owner", async () => {
    const { herder, stores } = await startRedTasks('delayed')
    const outdated = stores.configs.state().connectors.get('a')!.taskConfigs
    await herder.put('a', countingSource('a', 2, { colour: 'blue' }), PUT)
    await whenColour('blue')
    const before = group.runs.length
    await stores.configs.putTaskConfigs('a', outdated)
    await whenColour('blue', before)
  })
})

describe('a worker whose config topic has lost its records', () => {
  async function loseConfigs({ name, stores }: TestWorker): Promise<void> {
    const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports })
    await client.admin().deleteTopics([`${name}-configs`])
    await client
      .admin()
      .createTopics([
        { name: `${name}-configs`, partitions: 1, configs: { 'cleanup.policy': 'compact' } },
      ])
    await client.close()
    await stores.configs.putLoggerLevel('test', 'INFO')
    await until({ what: 'the first record', timeoutMs: 10_000, state }, () => {
      return stores.configs.state().offset === 1
    })
  }

  it('restarts reconfigured tasks', async () => {
    const worker = await startRedTasks('restarts')
    // Advance the assignment's config offset beyond any that the new topic reaches.
    for (let count = 0; count < 5; count += 1)
      await worker.stores.configs.putLoggerLevel('t', 'INFO')
    await worker.herder.put('b', countingSource('b', 0), PUT)
    await until({ what: 'b', timeoutMs: 10_000, state }, () => {
      return worker.stores.configs.state().connectors.get('b')!.appliedProperties !== null
    })
    await worker.herder.health()
    await loseConfigs(worker)
    await worker.herder.put('a', countingSource('a', 2, { colour: 'blue' }), PUT)
    await whenColour('blue')
  })

  it('completes the next rebalance', async () => {
    const worker = await startRedTasks('rebalances')
    await loseConfigs(worker)
    await group.create('joins', ports).herder.start()
    expect(await worker.herder.health()).toMatchObject({ status: 'healthy' })
  })
})

describe('a worker that the group coordinator rejects', () => {
  it('fails to start and reports the reason', async () => {
    const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports })
    await client.admin().createTopics([{ name: 'read', partitions: 1 }])
    const consumer = client.consumer({ 'group.id': 'readers' })
    consumer.subscribe(['read'])
    await until({ what: 'a member', timeoutMs: 10_000 }, async () => {
      await consumer.poll(50)
      return consumer.generation() > 0
    })
    const odd = new ConnectWorkers({
      'bootstrap.servers': cluster.bootstrapServers,
      'group.id': 'readers',
    })
    groups.push(odd)
    await expect(odd.create('o1', ports).herder.start()).rejects.toThrow(
      'Failed to join the Connect group',
    )
    await client.close()
  })
})

describe('a group with a worker of the eager protocol', () => {
  it('revokes all work before each rebalance and reassigns it', async () => {
    const eager = new ConnectWorkers({
      'bootstrap.servers': cluster.bootstrapServers,
      'group.id': 'eager-workers',
      'config.storage.topic': 'eager-configs',
      'offset.storage.topic': 'eager-offsets',
      'status.storage.topic': 'eager-status',
    })
    group = eager
    groups.push(eager)
    const old = eager.create('e1', ports, { 'connect.protocol': 'eager' })
    await old.herder.start()
    await old.herder.put('a', countingSource('a', 4), PUT)
    await whenTasks('tasks on e1', 4, ['e1'])
    const before = eager.runs.length
    await eager.create('e2', ports).herder.start()
    await whenTasks('tasks on both', 4, ['e1', 'e2'])
    expect(eager.runs.length).toBeGreaterThanOrEqual(before + 4)
    await old.herder.setTarget('a', 'STOPPED')
    await whenTasks('no tasks', 0, [])
  })
})
