import { describe, expect, it } from 'vitest'
import { ZERO_UUID } from '../../../../src/base/uuid.ts'
import { requestedTopics } from '../../../../src/wire/requested-topics.ts'
import { defaultStruct } from '../../../../src/wire/field.ts'
import { apis } from '../../../../src/wire/messages/index.ts'

const ID = 'AAAAAAAAAAAAAAAAAAAABw'

function topicsOf(name: string, request: object): unknown {
  const api = apis.find((each) => each.name === name)!
  return requestedTopics(api.request, { ...defaultStruct(api.request.fields), ...request })
}

describe('requestedTopics', () => {
  it('finds topics and partitions under any field name', () => {
    const t = { name: 't', id: '', partitions: [1, 2] }
    expect(
      topicsOf('Produce', {
        topicData: [{ name: 't', topicId: ZERO_UUID, partitionData: [{ index: 1 }, { index: 2 }] }],
      }),
    ).toEqual([t])
    expect(
      topicsOf('Fetch', {
        topics: [{ topic: '', topicId: ID, partitions: [{ partition: 1 }] }],
        forgottenTopicsData: [{ topic: 'x', topicId: '', partitions: [3] }],
      }),
    ).toEqual([{ name: '', id: ID, partitions: [1] }])
    expect(
      topicsOf('OffsetFetch', {
        groups: [{ groupId: 'g', topics: [{ name: 't', topicId: '', partitionIndexes: [1, 2] }] }],
      }),
    ).toEqual([t])
    expect(topicsOf('DeleteTopics', { topicNames: ['t'] })).toEqual([{ ...t, partitions: [] }])
    expect(topicsOf('CreateTopics', { topics: [{ name: 't', configs: [{ name: 'c' }] }] })).toEqual(
      [{ ...t, partitions: [] }],
    )
  })

  it('finds no topics in a request for all topics or none', () => {
    expect(topicsOf('Metadata', { topics: null })).toEqual([])
    expect(topicsOf('Heartbeat', { groupId: 'topic' })).toEqual([])
  })
})
