import { expect, it } from 'vitest'
import {
  collectValues,
  sendInTransaction,
  testCluster,
  transactionalProducer,
} from '../support/fixture/fixture-clients.ts'

it('delivers only the committed records of a kafkajs producer to a kafkajs group', async () => {
  const k = await testCluster({ brokers: 1, topics: { orders: { partitions: 1 } } })
  const producer = await transactionalProducer(k)

  const aborted = await sendInTransaction(producer, 'aborted')
  await aborted.abort()
  const committed = await sendInTransaction(producer, 'a', 'b')
  await committed.commit()

  const { values } = await collectValues(k, 'orders')
  await expect.poll(() => values).toEqual(['a', 'b'])
})
