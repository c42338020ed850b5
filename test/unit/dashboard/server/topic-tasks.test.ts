// The dashboard's changes to offsets and records, on a simulated broker.
import { expect, it } from 'vitest'
import { emptyTopic } from '../../../../dashboard/server/api/empty-topic.ts'
import { planReset } from '../../../../dashboard/server/api/offset-reset.ts'
import { createClient, OffsetSpec, type Client } from '../../../../src/client/index.ts'
import { createTopics, startRawCluster } from '../../../support/sim/raw-cluster.ts'
import { settle } from '../../../support/sim/sim-promise.ts'

const PARTITION = { topic: 't', partition: 0 }
const SINGLE_BROKER = {
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '1',
}

async function withFourRecords(policy: string, test: (client: Client) => Promise<void>) {
  const { cluster, client: raw } = startRawCluster(SINGLE_BROKER)
  await createTopics(raw, { t: { configs: { 'cleanup.policy': policy } } })

  const client = createClient({
    bootstrapServers: 'b1:9092',
    ports: cluster.world.node('dashboard').ports,
  })
  const producer = client.producer()
  const sends = ['a', 'b', 'c', 'd'].map((key) => producer.send({ ...PARTITION, key, value: 'v' }))
  await settle(cluster.world, Promise.all(sends))
  await settle(cluster.world, test(client))
}

it('keeps the offsets of a reset within the log', () =>
  withFourRecords('delete', async (client) => {
    const admin = client.admin()
    const reset = async (to: string, value?: number) => {
      const [change] = await planReset(admin, { id: 'g', topic: 't', to, value })
      return [change?.offset, change?.clampedTo]
    }
    await admin.records.delete([{ ...PARTITION, offset: 1 }])

    expect(await reset('earliest')).toEqual([1, undefined])
    expect(await reset('latest')).toEqual([4, undefined])
    expect(await reset('offset', 0)).toEqual([1, 'start'])
    expect(await reset('time', 2 ** 50)).toEqual([4, 'end'])
    await expect(reset('latest', 1)).rejects.toThrow('takes no value')
    await expect(reset('shift', 1)).rejects.toThrow('no offset to shift')

    await admin.groups.alterOffsets('g', [{ ...PARTITION, offset: 3 }])
    expect(await reset('shift', -1)).toEqual([2, undefined])
  }))

it('empties a compacted topic up to an open transaction, and restores its policy', () =>
  withFourRecords('compact', async (client) => {
    const admin = client.admin()
    expect(await emptyTopic(admin, 't')).toEqual({ openPartitions: [] })

    const producer = client.producer({ 'transactional.id': 'till' })
    await producer.initTransactions()
    producer.beginTransaction()
    await producer.send({ ...PARTITION, key: 'e', value: 'v' })
    expect(await emptyTopic(admin, 't')).toEqual({ openPartitions: [0] })

    const starts = await admin.listOffsets([{ ...PARTITION, timestampMs: OffsetSpec.EARLIEST }])
    const configs = await admin.configs.describe({ type: 'TOPIC', name: 't' })
    expect(starts.get('t-0')?.offset).toBe(4)
    expect(configs.find(({ name }) => name === 'cleanup.policy')?.value).toBe('compact')
  }))
