// The leader's writes take effect on all workers, and only one leader can write.
import { describe, expect, it } from 'vitest'
import type { ConfigListener } from '../../../../connect/store/config-store.ts'
import { FencingWriter, LostClaimError } from '../../../../connect/store/config-writer.ts'
import { internalProducerSettings } from '../../../../connect/store/internal-clients.ts'
import { KafkaConfigStore } from '../../../../connect/store/kafka-config-store.ts'
import { startCluster } from '../../../../fixture/index.ts'
import { createClient } from '../../../../src/client/index.ts'
import { NodeClock } from '../../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../../src/real/node-network.ts'
import { NodeRandom } from '../../../../src/real/node-random.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import { MemoryTopic } from '../../../support/connect/memory-topic-log.ts'
import { settle } from '../../../support/sim/sim-promise.ts'

function recorder(): ConfigListener & { readonly reported: string[] } {
  const reported: string[] = []
  const listener: ConfigListener = (change) => {
    if (change.kind === 'connector')
      reported.push(`${change.name} ${JSON.stringify(change.properties)}`)
    if (change.kind === 'tasks' || change.kind === 'target')
      reported.push(`${change.kind} of ${change.name}`)
    if (change.kind === 'session-key') reported.push('key')
    if (change.kind === 'restart') reported.push(`restart ${change.request.connector}`)
    if (change.kind === 'logger') reported.push(`${change.namespace} ${change.level}`)
  }
  return Object.assign(listener, { reported })
}

function fixture() {
  const world = new SimWorld({ seed: 1 })
  const { clock } = world.node('n').ports
  const topic = new MemoryTopic(clock)
  const ignored: string[] = []
  const create = (): KafkaConfigStore =>
    new KafkaConfigStore({
      topic: 'configs',
      openLog: topic.open,
      leaderWriter: null,
      clock,
      onIgnored: (why) => ignored.push(why),
    })
  return { world, topic, ignored, create }
}

describe('the configs of a worker group', () => {
  it('are written in the order and form of a Java worker', async () => {
    const { world, topic, create } = fixture()
    const store = create()
    const listener = recorder()
    await settle(world, store.start(listener))
    await settle(world, store.putConnector('c', { a: '1' }, 'PAUSED'))
    await settle(world, store.putTaskConfigs('c', [{ t: '0' }, { t: '1' }]))
    await settle(world, store.putTarget('c', 'STOPPED'))
    await settle(world, store.removeConnector('c'))
    expect(topic.lines).toEqual([
      'target-state-c={"state":"PAUSED","state.v2":"PAUSED"}',
      'connector-c={"properties":{"a":"1"}}',
      'task-c-0={"properties":{"t":"0"}}',
      'task-c-1={"properties":{"t":"1"}}',
      'commit-c={"tasks":2}',
      'target-state-c={"state":"PAUSED","state.v2":"STOPPED"}',
      'connector-c=null',
      'target-state-c=null',
    ])
    expect(listener.reported).toEqual([
      'target of c',
      'c {"a":"1"}',
      'tasks of c',
      'target of c',
      'c null',
    ])
  })

  it('are the same on another worker, which is notified only of changes after its start', async () => {
    const { world, topic, ignored, create } = fixture()
    const [first, second] = [create(), create()]
    await settle(world, first.start(recorder()))
    await settle(world, first.putConnector('c', { a: '1' }, null))
    await settle(world, first.putRestart({ connector: 'c', onlyFailed: false, includeTasks: true }))
    const listener = recorder()
    await settle(world, second.start(listener))
    expect(listener.reported).toEqual([])
    topic.append([{ key: 'commit-c', value: 'no json' }])
    await settle(world, second.refresh(1000))
    expect(ignored).toHaveLength(2)
    await settle(world, first.putLoggerLevel('org.x', 'DEBUG'))
    await settle(world, second.refresh(1000))
    expect(listener.reported).toEqual(['org.x DEBUG'])
    expect(second.state()).toEqual(first.state())
  })

  it('reject a topic with several partitions, which would lose their order', async () => {
    const { world, topic } = fixture()
    const store = new KafkaConfigStore({
      topic: 'configs',
      openLog: (onRecord) =>
        Object.assign(topic.open(onRecord), { partitionCount: () => Promise.resolve(2) }),
      leaderWriter: null,
      clock: world.node('m').ports.clock,
      onIgnored: () => undefined,
    })
    await expect(settle(world, store.start(recorder()))).rejects.toThrow(
      "Topic 'configs' supplied via the 'config.storage.topic' property is required to have a single partition in order to guarantee consistency of connector configurations, but found 2 partitions.",
    )
  })

  it('fail with the same message as Kafka when a write fails', async () => {
    const { world, topic, create } = fixture()
    const store = create()
    await settle(world, store.start(recorder()))
    topic.onSend = () => new Error('full')
    await expect(settle(world, store.putConnector('c', {}, null))).rejects.toThrow(
      'Error writing connector configuration to Kafka',
    )
    expect(store.state().connectors.size).toBe(0)
  })
})

describe('the writer of an exactly-once leader', () => {
  it('is fenced by the next leader', async () => {
    await using cluster = await startCluster()
    const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
    const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports })
    await client.admin().createTopics([{ name: 'configs', partitions: 1 }])
    const settings = {
      ...internalProducerSettings({ 'bootstrap.servers': cluster.bootstrapServers }, 'leader'),
      'enable.idempotence': 'true',
      'transactional.id': 'connect-cluster-g',
    }
    const writers = [0, 1].map(() => new FencingWriter('configs', settings, ports))
    const [old, next] = writers as [FencingWriter, FencingWriter]
    await expect(old.write([{ key: 'a', value: '1' }])).rejects.toThrow(LostClaimError)
    await old.claim()
    await old.write([{ key: 'a', value: '1' }])
    await next.claim()
    await expect(old.write([{ key: 'a', value: '2' }])).rejects.toThrow(LostClaimError)
    expect(old.isClaimed).toBe(false)
    await next.write([{ key: 'a', value: '3' }])
    await Promise.all(writers.map((writer) => writer.close()))
    const consumer = client.consumer({ 'isolation.level': 'read_committed' })
    consumer.assign([{ topic: 'configs', partition: 0 }])
    consumer.seekToBeginning([{ topic: 'configs', partition: 0 }])
    const values: string[] = []
    while (values.length < 2) {
      for (const { value } of await consumer.poll(1000)) values.push(value!.toString())
    }
    expect(values).toEqual(['1', '3'])
    await client.close()
  })
})
