import { describe, expect, it } from 'vitest'
import { listOffsetsHandler } from '../../../../../broker/api/02-list-offsets.ts'
import { mergedTopics } from '../../../../../broker/api/shared/repeated-topics.ts'
import type { NodeServices } from '../../../../../broker/api/request-context.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { ApiWorld } from '../../../../support/broker/api-world.ts'

interface Topic {
  readonly name: string
  readonly partitions: readonly number[]
}

function merged(topics: readonly Topic[]): readonly Topic[] {
  return mergedTopics(topics, {
    key: ({ name }) => name,
    partitions: ({ partitions }) => partitions,
    with: (topic, partitions) => ({ ...topic, partitions }),
  })
}

// The expected results match Apache Kafka 4.3.1.
describe('topics that a request names twice, or without partitions', () => {
  it('are merged in order of first appearance', () => {
    const topics = [
      { name: 'a', partitions: [0] },
      { name: 'none', partitions: [] },
      { name: 'b', partitions: [1] },
      { name: 'a', partitions: [2, 0] },
    ]
    expect(merged(topics)).toEqual([
      { name: 'a', partitions: [0, 2, 0] },
      { name: 'b', partitions: [1] },
    ])
    expect(topics[0]).toEqual({ name: 'a', partitions: [0] })
  })

  it('appear once in a ListOffsets response', () => {
    const replicas = {
      listOffsetsInSlices: (
        { entries }: { entries: readonly { topic: string; partition: number }[] },
        respond: (results: unknown) => void,
      ) =>
        respond(
          entries.map(({ topic, partition }) => ({
            topic,
            partition,
            error: ErrorCode.INVALID_REQUEST,
            timestamp: -1,
            offset: -1,
            leaderEpoch: -1,
          })),
        ),
    } as unknown as NodeServices['replicas']
    const partitions = [{ partitionIndex: 0, timestamp: -1 }]
    const topics = [
      { name: 't', partitions },
      { name: 't', partitions },
      { name: 'u', partitions: [] },
    ]
    const response = new ApiWorld({ services: { replicas } }).sendRequest(listOffsetsHandler, 5, {
      topics,
    })
    expect(response.topics.map(({ name, partitions: got }) => [name, got.length])).toEqual([
      ['t', 1],
    ])
  })
})
