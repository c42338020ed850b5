import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { openTopic, type BenchTopic } from '../../../../bench/cluster/bench-topic.ts'
import { BenchCluster } from '../../../../bench/cluster/target.ts'
import { verifyBatches, verifyNumbered } from '../../../../bench/cluster/verify.ts'
import { numberedValue } from '../../../../bench/load/payload.ts'
import { startCluster, type Cluster } from '../../../../fixture/index.ts'
import type { FetchResponse } from '../../../../src/wire/messages/01-fetch.ts'

let k: Cluster
let target: BenchCluster

beforeAll(async () => {
  k = await startCluster({ brokers: 1 })
  const hooks = { signal: new AbortController().signal, progress: () => undefined }
  target = await BenchCluster.connect(k.bootstrapServers, hooks)
})

afterAll(async () => {
  await target.close()
  await k.stop()
})

async function topicWith(values: readonly (string | Buffer)[]): Promise<BenchTopic> {
  const name = await k.topic({ partitions: 1 })
  await k.produce(
    name,
    values.map((value) => ({ value })),
  )
  return await openTopic(target, name, 1)
}

describe('batches of the values a and b', () => {
  const verify = async (log: string, sent: number, acked: readonly number[] | null) => {
    const written = {
      values: [Buffer.from('a'), Buffer.from('b')],
      sentBatches: [sent],
      ackedOffsets: acked && [Float64Array.from(acked)],
    }
    return await verifyBatches(target, await topicWith(log.split('')), written, 0)
  }

  it('pass if the log matches the acknowledgements, in any order', async () => {
    const verification = { records: 4, acknowledgedRecords: 4, readBackRecords: 4 }
    expect(await verify('aabab', 2, [3, 1])).toEqual(verification)
    expect(await verify('aabab', 2, null)).toEqual({ ...verification, acknowledgedRecords: 0 })
  })

  it.each([
    ['a lost batch', 'aab', [1, 3], 'expected the log to end at 5, found 3'],
    ['a batch lost with acks=0', 'aab', null, 'expected the log to end at 5, found 3'],
    ['a duplicated batch', 'aababab', [1, 3], 'expected the log to end at 5, found 7'],
    ['a reused offset', 'aabab', [1, 1], 'expected an acknowledgement for offset 3, found 1'],
    ['a missing acknowledgement', 'aabab', [1], 'acknowledgement for offset 3, found none'],
    ['a changed value', 'aabax', [1, 3], 'the record at offset 4 is not the one that was sent'],
  ])('fail for %s', async (_, log, acked, message) => {
    await expect(verify(log, 2, acked)).rejects.toThrow(message)
  })

  it('fail for a bad CRC', async ({ onTestFinished }) => {
    const request = target.admin.request.bind(target.admin)
    const corrupting = vi.spyOn(target.admin, 'request').mockImplementation(async (...args) => {
      const response = await request(...args)
      const { records } = (response.body as FetchResponse).responses[0]!.partitions[0]!
      records![30]! ^= 1
      return response
    })
    onTestFinished(() => corrupting.mockRestore())
    await expect(verify('aabab', 2, [1, 3])).rejects.toThrow('bad CRC at offset')
  })
})

describe('numbered records', () => {
  const value = Buffer.from('....order')
  const verify = async (log: readonly number[], acked: readonly number[]) => {
    const { name, leaders } = await topicWith(log.map((number) => numberedValue(value, number)))
    const place = { topic: name, leader: leaders[0]!.id }
    return await verifyNumbered(target, place, value, Float64Array.from(acked))
  }

  it('pass with the duplicate of a retry', async () => {
    expect(await verify([0, 1, 1, 2], [0, 2, 3])).toMatchObject({ readBackRecords: 3 })
  })

  it('fail if a new leader has overwritten a record', async () => {
    await expect(verify([0, 2], [0, 1, 1])).rejects.toThrow('two records were acknowledged')
    await expect(verify([0, 2, 2], [0, 1, 2])).rejects.toThrow('offset 1 is not the one')
  })
})
