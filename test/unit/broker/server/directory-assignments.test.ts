import { describe, expect, it } from 'vitest'
import { DirectoryAssignments } from '../../../../broker/server/directory-assignments.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
} from '../../../../src/wire/messages/73-assign-replicas-to-dirs.ts'
import type { Input } from '../../../../src/wire/schema.ts'

const TOPIC = 'TopicAAAAAAAAAAAAAAAAA'
const A = 'DirectoryAAAAAAAAAAAAA'
const B = 'DirectoryBAAAAAAAAAAAA'

type Done = (error: Error | null, response: AssignReplicasToDirsResponse | null) => void

function setUp() {
  const world = new SimWorld({ seed: 1 })
  const sent: { request: Input<AssignReplicasToDirsRequest>; done: Done }[] = []
  const assignments = new DirectoryAssignments({
    brokerId: 1,
    brokerEpoch: () => 7,
    clock: world.node('a').ports.clock,
    timeoutMs: 1000,
    channel: {
      send: (_api, _version, request, _timeoutMs, done) => {
        sent.push({ request: request as Input<AssignReplicasToDirsRequest>, done: done as Done })
      },
    },
  })
  /** Responds to the latest request with `errorCode` for every partition. */
  const respond = (errorCode: number, topError: number = ErrorCode.NONE): void => {
    const { request, done } = sent.at(-1)!
    const directories = (request.directories ?? []).map(({ id = '', topics = [] }) => ({
      id,
      topics: topics.map(({ topicId = '', partitions = [] }) => ({
        topicId,
        partitions: partitions.map(({ partitionIndex = -1 }) => ({ partitionIndex, errorCode })),
      })),
    }))
    done(null, { throttleTimeMs: 0, errorCode: topError, directories })
  }
  return { world, sent, assignments, respond }
}

describe('DirectoryAssignments', () => {
  it('batches the assignments of one tick, and sends none twice', () => {
    const { world, sent, assignments, respond } = setUp()
    assignments.assign(TOPIC, 0, A)
    assignments.assign(TOPIC, 1, B)
    assignments.assign(TOPIC, 2, A)
    world.runFor(10)
    expect(sent.map(({ request }) => request)).toEqual([
      {
        brokerId: 1,
        brokerEpoch: 7,
        directories: [
          {
            id: A,
            topics: [
              { topicId: TOPIC, partitions: [0, 2].map((index) => ({ partitionIndex: index })) },
            ],
          },
          { id: B, topics: [{ topicId: TOPIC, partitions: [{ partitionIndex: 1 }] }] },
        ],
      },
    ])
    respond(ErrorCode.NONE)
    world.runFor(1000)
    expect(sent).toHaveLength(1)
  })

  it('sends the latest directory of a replica, even while an older one is in flight', () => {
    const { world, sent, assignments, respond } = setUp()
    assignments.assign(TOPIC, 0, A)
    world.runFor(10)
    assignments.assign(TOPIC, 0, B)
    world.runFor(10)
    expect(sent).toHaveLength(1)
    respond(ErrorCode.NONE)
    world.runFor(10)
    expect(sent.map(({ request }) => request.directories?.[0]?.id)).toEqual([A, B])
  })

  it('retries after a retriable error but not after a final one', () => {
    const { world, sent, assignments, respond } = setUp()
    assignments.assign(TOPIC, 0, A)
    world.runFor(10)
    respond(ErrorCode.NONE, ErrorCode.STALE_BROKER_EPOCH)
    world.runFor(200)
    sent.at(-1)?.done(new Error('no controller'), null)
    world.runFor(200)
    respond(ErrorCode.UNKNOWN_TOPIC_ID)
    world.runFor(1000)
    expect(sent).toHaveLength(3)
  })
})
