import { describe, expect, it } from 'vitest'
import { dumpOfGroups } from '../../../../../broker/group/group-dump.ts'
import { resolveRules } from '../../../../../broker/release/rules.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { StreamsWorld, thread } from '../../../../support/broker/streams-world.ts'

const STATIC = { instanceId: 'one', processId: 'process' }
const RESTART = { instanceId: 'one', memberEpoch: -2 }

function settledGroup(options?: ConstructorParameters<typeof StreamsWorld>[0]) {
  const world = new StreamsWorld(options)
  const a = thread('a', STATIC)
  const b = thread('b')
  world.settle(a, b)
  return { world, a, b }
}

describe('a static member of a streams group', () => {
  it('gets its tasks back after a restart, without a rebalance, even in a full group', () => {
    const { world, a, b } = settledGroup({ config: { streamsMaxSize: 2 } })
    const { active, epoch } = a
    world.beat(a, RESTART)
    world.settle(b)
    world.failOver()

    const restarted = thread('a2', STATIC)
    world.beat(restarted)
    expect([restarted.active, restarted.epoch, b.epoch]).toEqual([active, epoch, epoch])
    expect([world.state, world.memberIds.toSorted()]).toEqual(['Stable', ['a2', 'b']])
    expect(world.commitError(restarted, epoch)).toBe(ErrorCode.NONE)
    expect(world.replayedDump()).toBe(dumpOfGroups(world.shard))
  })

  it('loses its tasks if it does not return within the session timeout', () => {
    const { world, a, b } = settledGroup()
    world.beat(a, RESTART)
    for (let step = 0; step < 5; step += 1) {
      world.run(10_000)
      world.settle(b)
    }

    expect([world.memberIds, b.active.length]).toEqual([['b'], 4])
  })

  it('is rejected by Kafka 4.3', () => {
    const world = new StreamsWorld({ config: { rules: resolveRules('4.3') } })

    expect(world.beat(thread('a', STATIC))).toMatchObject({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: 'Static membership is not yet supported.',
    })
  })
})

it('moves a task to the member that reports local state for it', () => {
  const world = new StreamsWorld()
  const [a, b, c] = [thread('a'), thread('b'), thread('c')]
  world.setTopics(...world.topics.map((topic) => ({ ...topic, partitionCount: 1 })))
  world.settle(a, b, c)
  world.beat(b, { taskOffsets: [{ subtopologyId: '0', partition: 0, offset: 5 }] })
  world.beat(c, { taskOffsets: [{ subtopologyId: '0', partition: 0, offset: 9 }] })
  world.beat(a, { memberEpoch: -1 })
  world.settle(b, c)

  expect([b.active, c.active]).toEqual([[], ['0_0']])
})
