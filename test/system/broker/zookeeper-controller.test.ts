// With ZooKeeper, only the controller changes topics. The conformance suite has just one broker.
import { expect, it } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { Admin } from '../../../src/client/admin/admin.ts'
import { errorName } from '../../../src/wire/error-codes.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { createTopicsApi } from '../../../src/wire/messages/19-create-topics.ts'
import { ask } from '../../support/client/raw-client.ts'

it.each([
  ['3.2', 'NOT_CONTROLLER'],
  ['3.3', 'NONE'],
])(
  'under %s, CreateTopics on another broker than the controller returns %s',
  async (protocol, expected) => {
    await using k = await startCluster({ protocol, brokers: 2 })
    const { controllerId } = await ask(k.broker(2), metadataApi, 4, { topics: [] })
    const createOn = async (id: number) => {
      const topics = [{ name: `on-${id}`, numPartitions: 1, replicationFactor: 1 }]
      const response = await ask(k.broker(id), createTopicsApi, 4, { topics, timeoutMs: 10_000 })
      return errorName(response.topics[0]!.errorCode)
    }

    expect(await createOn(controllerId)).toBe('NONE')
    expect(await createOn(controllerId === 1 ? 2 : 1)).toBe(expected)
  },
)

it('the admin client follows the controller when it moves', async () => {
  await using k = await startCluster({ protocol: '2.8', brokers: 3 })
  const { host, port } = k.broker(3)
  const admin = new Admin({ 'bootstrap.servers': `${host}:${port}` }, realPorts())
  await using _ = { [Symbol.asyncDispose]: () => admin.close() }
  const create = (name: string) => admin.createTopics([{ name, replicationFactor: 1 }])

  expect(await create('first')).toHaveLength(1)

  await k.broker(1).stop()
  expect(await create('second')).toHaveLength(1)

  await k.broker(1).start()
  expect(await create('third')).toHaveLength(1)
})
