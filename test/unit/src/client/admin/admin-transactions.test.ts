import { describe, expect, it } from 'vitest'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { writeTxnMarkersApi } from '../../../../../src/wire/messages/27-write-txn-markers.ts'
import { describeProducersApi } from '../../../../../src/wire/messages/61-describe-producers.ts'
import { describeTransactionsApi } from '../../../../../src/wire/messages/65-describe-transactions.ts'
import { listTransactionsApi } from '../../../../../src/wire/messages/66-list-transactions.ts'
import { scriptedAdmin } from '../../../../support/client/scripted-admin.ts'

describe('Admin.transactions', () => {
  it('lists transactions with their coordinators', async () => {
    const { scripted, admin, done } = scriptedAdmin(2)
    for (const [id, broker] of scripted.brokers) {
      const state = { transactionalId: `t${id}`, producerId: 10 + id, transactionState: 'Ongoing' }
      broker.on(listTransactionsApi, (_request, reply) => reply({ transactionStates: [state] }))
    }
    const listed = await done(admin.transactions.list({ producerIds: [11, 12], durationMs: 5 }))
    expect(
      listed.map(({ transactionalId, coordinator }) => [transactionalId, coordinator]),
    ).toEqual([
      ['t1', 1],
      ['t2', 2],
    ])
    expect(scripted.broker(1).requests(listTransactionsApi)[0]!.body).toMatchObject({
      producerIdFilters: [11, 12],
      durationFilter: 5,
    })
  })

  it('reports no start time for a completed transaction', async () => {
    const { admin, done, broker } = scriptedAdmin()
    const state = { transactionalId: 'x', transactionState: 'Empty', transactionStartTimeMs: -1 }
    broker.on(describeTransactionsApi, (_request, reply) => reply({ transactionStates: [state] }))
    const described = await done(admin.transactions.describe('x'))
    expect(described).toMatchObject({ coordinator: 1, state: 'Empty', startedMs: null })
  })

  it('aborts by writing a marker on the leader, or rejects with the error', async () => {
    const { admin, done, broker } = scriptedAdmin()
    const producer = { producerId: 7, producerEpoch: 2, coordinatorEpoch: -1 }
    broker.on(describeProducersApi, (_request, reply) =>
      reply({
        topics: [
          {
            name: 't',
            partitions: [
              { partitionIndex: 0, activeProducers: [{ ...producer, currentTxnStartOffset: 9 }] },
            ],
          },
        ],
      }),
    )
    const partition = { topic: 't', partition: 0 }
    const producers = await done(admin.transactions.describeProducers([partition]))
    expect(producers.get('t-0')).toMatchObject([{ producerId: 7, openSince: 9 }])
    const answer = (errorCode: number): void => {
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, errorCode }] }]
      broker.on(writeTxnMarkersApi, (_request, reply) =>
        reply({ markers: [{ producerId: 7, topics }] }),
      )
    }
    const transaction = { ...partition, ...producer, coordinatorEpoch: 0 }
    answer(ErrorCode.NONE)
    await done(admin.transactions.abort(transaction))
    expect(broker.requests(writeTxnMarkersApi)[0]!.body.markers[0]).toMatchObject({
      producerId: 7,
      transactionResult: false,
    })
    answer(ErrorCode.INVALID_PRODUCER_EPOCH)
    await expect(done(admin.transactions.abort(transaction))).rejects.toMatchObject({
      code: 'INVALID_PRODUCER_EPOCH',
    })
  })
})
