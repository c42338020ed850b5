// The request versions and message formats that Kafka 4 removed (KIP-896), under older releases.
import { Kafka, logLevel } from 'kafkajs'
import { describe, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { carriedRecords } from '../../../failures/history/messages/carried-records.ts'
import { measureFetched } from '../../../failures/history/records/fetched-span.ts'
import { decodeSent, readSentBatch } from '../../../failures/history/records/sent-batch.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { offsetCommitApi } from '../../../src/wire/messages/08-offset-commit.ts'
import { offsetFetchApi } from '../../../src/wire/messages/09-offset-fetch.ts'
import { findCoordinatorApi } from '../../../src/wire/messages/10-find-coordinator.ts'
import { alterConfigsApi } from '../../../src/wire/messages/33-alter-configs.ts'
import { fetchRaw, messageSet, produceRaw } from '../../support/client/message-sets.ts'
import { ask } from '../../support/client/raw-client.ts'

const topics = { orders: { partitions: 1 } }

it('follows a dynamic change of log.message.downconversion.enable', async () => {
  await using k = await startCluster({ protocol: '3.9', topics })
  const configs = [{ name: 'log.message.downconversion.enable', value: 'false' }]
  await ask(k.broker(1), alterConfigsApi, 0, { resources: [{ resourceType: 4, configs }] })
  await expect
    .poll(() => fetchRaw(k.broker(1), 3, 'orders'))
    .toMatchObject({ errorCode: ErrorCode.UNSUPPORTED_VERSION })
})

it('gives an old consumer aborted records, and repeats the batch after a first marker', async () => {
  await using k = await startCluster({ protocol: '2.8', topics })
  const kafka = new Kafka({ brokers: [k.bootstrapServers], logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ transactionalId: 'till' })
  await producer.connect()
  for (const end of ['abort', 'commit'] as const) {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'orders', messages: [{ value: end }] })
    await transaction[end]()
  }
  await producer.disconnect()

  const valuesFrom = async (offset: number) =>
    carriedRecords((await fetchRaw(k.broker(1), 3, 'orders', offset)).records).records.map(
      ({ value }) => value,
    )
  expect(await valuesFrom(0)).toEqual(['abort', 'commit'])
  expect(await valuesFrom(1)).toEqual(['commit', 'commit'])
})

describe('committed offsets', () => {
  async function commit(
    k: Cluster,
    version: number,
    committedOffset: number,
    commitTimestamp = -1,
  ) {
    const request = {
      groupId: 'shop',
      topics: [{ name: 'orders', partitions: [{ committedOffset, commitTimestamp }] }],
    }
    return (await ask(k.broker(1), offsetCommitApi, version, request)).topics[0]!.partitions[0]!
      .errorCode
  }

  async function committed(k: Cluster, version: number, broker = 1) {
    const request = { groupId: 'shop', topics: [{ name: 'orders', partitionIndexes: [0] }] }
    return (await ask(k.broker(broker), offsetFetchApi, version, request)).topics[0]!.partitions[0]!
      .committedOffset
  }

  it('of version 0 are separate from those of the coordinator, and survive a restart', async () => {
    await using k = await startCluster({ protocol: '2.8', topics })
    await ask(k.broker(1), findCoordinatorApi, 0, { key: 'shop' })
    await expect.poll(() => commit(k, 1, 5)).toBe(0)
    expect(await commit(k, 0, 7)).toBe(0)
    expect(await committed(k, 1)).toBe(5)

    await k.broker(1).restart()
    expect(await committed(k, 0)).toBe(7)
  })

  it('of version 1 expire according to their commit timestamp', async () => {
    const properties = { 'offsets.retention.check.interval.ms': 20 }
    await using k = await startCluster({ protocol: '3.9', topics, properties })
    await ask(k.broker(1), findCoordinatorApi, 0, { key: 'shop' })
    await expect.poll(() => commit(k, 1, 5, 2 ** 63 - 1024)).toBe(0)
    expect(await committed(k, 1)).toBe(5)

    expect(await commit(k, 1, 6, 1000)).toBe(0)
    await expect.poll(() => committed(k, 1)).toBe(-1)
  })

  it('of version 0 are visible on every broker until a reset', async () => {
    await using k = await startCluster({ protocol: '2.8', brokers: 3, topics })
    await commit(k, 0, 7)
    for (const broker of [3, 2, 1]) expect(await committed(k, 0, broker)).toBe(7)

    await k.reset()
    expect(await committed(k, 0)).toBe(-1)
  })
})

describe.each([
  { version: 0, magic: 0, codec: 0 },
  { version: 2, magic: 1, codec: 1 },
])('the fixture reads format $magic with codec $codec', ({ version, magic, codec }) => {
  const send = (k: Cluster, ...values: string[]) =>
    produceRaw(k.broker(1), version, 'orders', messageSet(values, magic, codec))

  it('to find lost and duplicated records', async () => {
    await using k = await startCluster({ protocol: '3.9', topics })
    await send(k, 'a', 'b')
    await k.check.noAckedLoss()
    await k.check.noDuplicates()
    await k.check.order()
    expect(await k.requests({ api: 'Produce' })).toMatchObject([{ version }])

    k.fault({ api: 'Produce', topic: 'orders', error: 'REQUEST_TIMED_OUT', applied: true })
    expect(await send(k, 'c')).toMatchObject({ errorCode: ErrorCode.REQUEST_TIMED_OUT })
    await send(k, 'c')
    await expect(k.check.noDuplicates()).rejects.toThrow(/"c"/)

    const partitionResponses = [{ index: 0, errorCode: 0, baseOffset: 4 }]
    k.fault({
      api: 'Produce',
      onRequest: () => ({ responses: [{ name: 'orders', partitionResponses }] }) as never,
    })
    await send(k, 'never appended')
    await expect(k.check.noAckedLoss()).rejects.toThrow(/never appended/)
  })

  it('for the dashboard and the chaos judge', async () => {
    await using k = await startCluster({ protocol: '3.9', topics })
    await send(k, 'a')
    await send(k, 'b', 'c')
    const fetched = await fetchRaw(k.broker(1), version, 'orders', 1)
    expect(carriedRecords(fetched.records)).toMatchObject({
      count: 2,
      records: [
        { offset: 1, value: 'b' },
        { offset: 2, value: 'c' },
      ],
    })

    expect(measureFetched(fetched.records!, 1)).toMatchObject({ from: 1, to: 2 })

    const sent = readSentBatch(messageSet(['a'], magic, codec))
    expect(decodeSent(sent!.bytes)).toMatchObject([{ bytes: Buffer.from('a') }])
  })
})
