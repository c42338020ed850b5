import { expect, it, onTestFinished } from 'vitest'
import { BackendAdmin } from '../../scenarios/catalogue/real/backend-admin.ts'
import { startCluster } from '../../fixture/index.ts'

it('applies an admin fault without params.topic to its target, as the simulator does', async () => {
  const k = await startCluster({ brokers: 1 })
  onTestFinished(() => k.stop())
  const admin = new BackendAdmin([{ host: '127.0.0.1', port: k.broker(1).port }])
  onTestFinished(() => admin.close())
  const topics = ['a', 'b'].map((name) => ({
    name,
    partitions: 1,
    replicationFactor: 1,
    configs: {},
  }))
  await admin.createTopics(topics)

  await admin.send(
    { atMs: 0, kind: 'create-partitions', target: 'b', params: { count: 3 } },
    topics,
  )

  const described = await k.admin.topics.describeByMetadata(['a', 'b'])
  expect(described.map(({ partitions }) => partitions.length)).toEqual([1, 3])
})
