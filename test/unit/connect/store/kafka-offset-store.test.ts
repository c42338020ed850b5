// Offsets round-trip through the topic in Kafka's format, and are visible to other workers.
import { describe, expect, it } from 'vitest'
import { KafkaOffsetStore } from '../../../../connect/store/kafka-offset-store.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import { MemoryTopic } from '../../../support/connect/memory-topic-log.ts'
import { settle } from '../../../support/sim/sim-promise.ts'

async function fixture() {
  const world = new SimWorld({ seed: 1 })
  const topic = new MemoryTopic(world.node('n').ports.clock)
  const [a, b] = [new KafkaOffsetStore(topic.open), new KafkaOffsetStore(topic.open)]
  await settle(world, Promise.all([a.open(), b.open()]))
  return { world, topic, a, b }
}

describe('source offsets in a topic', () => {
  it('are written as a Java worker writes them and read by others after a refresh', async () => {
    const { world, topic, a, b } = await fixture()
    const partition = { filename: 'a' }
    await settle(world, a.write([{ connector: 'c', partition, offset: { position: 12 } }]))
    expect(topic.lines).toEqual(['["c",{"filename":"a"}]={"position":12}'])
    await settle(world, b.refresh())
    expect(b.read('c', partition)).toEqual({ position: 12 })
    expect(b.read('d', partition)).toBeNull()
    expect(b.partitions('c')).toEqual([partition])
    await settle(world, b.write([{ connector: 'c', partition, offset: null }]))
    await settle(world, a.refresh())
    expect(a.read('c', partition)).toBeNull()
    expect(a.partitions('c')).toEqual([])
  })

  it('keep the key that is in the topic, whatever the order of its fields', async () => {
    const { world, topic, a } = await fixture()
    topic.append([{ key: '["c",{"b":1,"a":2}]', value: '{"at":1}' }])
    await settle(world, a.refresh())
    const offset = { connector: 'c', partition: { a: 2, b: 1 }, offset: { at: 2 } }
    expect(a.read('c', offset.partition)).toEqual({ at: 1 })
    await settle(world, a.write([offset]))
    expect([...topic.compacted()]).toEqual([['["c",{"b":1,"a":2}]', '{"at":2}']])
  })

  it('skip malformed records', async () => {
    const { world, topic, a } = await fixture()
    for (const key of ['no json', '"c"', '["c"]', '[1,{}]', '["c",[]]']) {
      topic.append([{ key, value: '{"at":1}' }])
    }
    await settle(world, a.refresh())
    expect(a.partitions('c')).toEqual([])
  })
})
