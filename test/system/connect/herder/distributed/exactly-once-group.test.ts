// With exactly-once source support, workers fence old tasks before new ones write, and fence old
// leaders before a new one makes changes (KIP-618).
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createClient, type Client } from '../../../../../src/client/index.ts'
import { startCluster, type Cluster } from '../../../../../fixture/index.ts'
import { NodeClock } from '../../../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../../../src/real/node-network.ts'
import { NodeRandom } from '../../../../../src/real/node-random.ts'
import { until } from '../../../../../src/real/until.ts'
import { ConnectWorkers, countingSource } from '../../../../support/connect/connect-workers.ts'

const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
const PUT = { replaces: true, target: null }
let cluster: Cluster
let client: Client
let group: ConnectWorkers

beforeAll(async () => {
  cluster = await startCluster({ properties: { 'group.initial.rebalance.delay.ms': '0' } })
  client = createClient({ bootstrapServers: cluster.bootstrapServers, ports })
  await client.admin().createTopics([{ name: 'counts', partitions: 1 }])
  group = new ConnectWorkers({
    'bootstrap.servers': cluster.bootstrapServers,
    'exactly.once.source.support': 'enabled',
  })
  for (const name of ['w1', 'w2']) await group.create(name, ports).herder.start()
})
afterAll(async () => {
  await group.stop()
  await client.close()
  await cluster.stop()
})

function state(): string {
  const events = [...group.workers.values()].flatMap(({ name, events, herder }) => [
    JSON.stringify(herder.stage()),
    ...events.slice(-6).map(({ message }) => `${name}: ${message}`),
  ])
  return `${JSON.stringify([...group.owners])}; ${events.join('; ')}`
}

/** Committed values by task, in order. */
async function counts(): Promise<ReadonlyMap<string, readonly number[]>> {
  const consumer = client.consumer({ 'isolation.level': 'read_committed' })
  const partition = { topic: 'counts', partition: 0 }
  consumer.assign([partition])
  consumer.seekToBeginning([partition])
  const end = (await consumer.endOffsets([partition])).get('counts-0')!
  const read = new Map<string, number[]>()
  while ((await consumer.position(partition)) < end) {
    for (const { key, value } of await consumer.poll(100)) {
      const task = key!.toString()
      read.set(task, [...(read.get(task) ?? []), Number(value)])
    }
  }
  await consumer.close()
  return read
}

async function whenRunning(tasks: number, colour: string): Promise<void> {
  await until({ what: `${tasks} ${colour} tasks`, timeoutMs: 20_000, state }, () => {
    const running = group.runs.filter(({ endMs }) => endMs === null)
    return running.length === tasks && running.every((run) => run.properties.colour === colour)
  })
}

describe('exactly-once sources in a group', () => {
  it('neither lose nor duplicate records across reconfiguration and reassignment', async () => {
    const { herder } = [...group.workers.values()].find(({ herder }) => herder.isLeader)!
    const topic = 'counts'
    await herder.put('c', countingSource('c', 3, { topic, colour: 'red' }), PUT)
    await whenRunning(3, 'red')
    await until(
      { what: 'records', timeoutMs: 20_000, state },
      async () => (await counts()).size === 3,
    )
    await herder.put('c', countingSource('c', 2, { topic, colour: 'blue' }), PUT)
    await whenRunning(2, 'blue')
    const { taskCountRecord, isFencingPending } = [...group.workers.values()][0]!.stores.configs
      .state()
      .connectors.get('c')!
    expect([taskCountRecord, isFencingPending]).toEqual([2, false])
    const before = (await counts()).get('c-0')!.length
    await until({ what: 'more', timeoutMs: 20_000, state }, async () => {
      return (await counts()).get('c-0')!.length > before + 2
    })
    for (const [task, values] of await counts()) {
      expect([task, values]).toEqual([task, values.map((_, at) => at)])
    }
  })

  it('can be reconfigured by a new leader', async () => {
    const leader = [...group.workers.values()].find(({ herder }) => herder.isLeader)!
    await leader.herder.stop()
    group.workers.delete(`http://${leader.name}:8083/`)
    const [{ herder }] = [...group.workers.values()] as [typeof leader]
    await until({ what: 'a new leader', timeoutMs: 20_000, state }, () => herder.isLeader)
    const more = { topic: 'counts', colour: 'green' }
    await herder.put('c', countingSource('c', 2, more), PUT)
    await whenRunning(2, 'green')
  })
})
