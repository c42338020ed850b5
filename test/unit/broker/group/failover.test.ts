import { describe, expect, it } from 'vitest'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { GroupWorld } from '../../../support/broker/group-world.ts'

describe('a group whose coordinator moves', () => {
  it('continues with the same generation, members, assignment and offsets', () => {
    const world = new GroupWorld()
    const { memberIds, generation } = world.stableGroup(3)
    world.commit(77, { memberId: memberIds[0], generation })
    world.failOver()
    for (const [index, memberId] of memberIds.entries()) {
      expect(world.heartbeat({ memberId, generationId: generation }).response.errorCode).toBe(0)
      const sync = world.sync({ memberId, generationId: generation })
      expect(sync.response.assignment.toString()).toBe(`part ${index}`)
    }
    expect(world.committedOffset()).toBe(77)
    expect(
      world.commit(78, { memberId: memberIds[1], generation }).response.topics[0]!.partitions[0]!
        .errorCode,
    ).toBe(0)
    expect(world.shard.persisted()).toEqual(world.replayed())
  })

  it('gives its members a full session timeout after loading', () => {
    const world = new GroupWorld()
    const { memberIds } = world.stableGroup(2)
    world.run(9000)
    world.failOver()
    world.run(9000)
    expect(world.shard.classicGroup('g')!.members.size).toBe(2)
    world.heartbeat({ memberId: memberIds[0], generationId: 1 })
    world.run(2000)
    expect([...world.shard.classicGroup('g')!.members.keys()]).toEqual([memberIds[0]])
  })

  it('returns to its last assignment if a rebalance was in progress', () => {
    const world = new GroupWorld()
    const { memberIds } = world.stableGroup(2)
    const late = world.joinNew()
    const waiting = world.join({ memberId: memberIds[0] })
    world.failOver()
    expect(late.response.errorCode).toBe(ErrorCode.NOT_COORDINATOR)
    expect(waiting.response.errorCode).toBe(ErrorCode.NOT_COORDINATOR)
    expect(world.shard.classicGroup('g')).toMatchObject({ state: 'Stable', generation: 1 })
    expect([...world.shard.classicGroup('g')!.members.keys()]).toEqual(memberIds)
    const beat = world.heartbeat({ memberId: memberIds[1], generationId: 1 })
    expect(beat.response.errorCode).toBe(ErrorCode.NONE)
  })

  it('has members of a generation that was never assigned join again', () => {
    const world = new GroupWorld()
    const { memberIds } = world.stableGroup(2)
    for (const memberId of memberIds) world.join({ memberId })
    const waiting = world.sync({ memberId: memberIds[1], generationId: 2 })
    world.failOver()
    expect(waiting.response.errorCode).toBe(ErrorCode.NOT_COORDINATOR)
    const sync = world.sync({ memberId: memberIds[1], generationId: 2 })
    expect(sync.response.errorCode).toBe(ErrorCode.ILLEGAL_GENERATION)
    const joins = memberIds.map((memberId) => world.join({ memberId }))
    expect(joins.map((each) => each.response.generationId)).toEqual([2, 2])
  })

  it('still rebalances with the members it has loaded', () => {
    const world = new GroupWorld()
    const { memberIds } = world.stableGroup(2)
    world.failOver()
    const third = world.joinNew()
    const again = memberIds.map((memberId) => world.join({ memberId }))
    expect([...again, third].map((each) => each.response.generationId)).toEqual([2, 2, 2])
    expect(again[0]!.response.members).toHaveLength(3)
  })

  it('loses an offset commit that was neither replicated nor acknowledged', () => {
    const world = new GroupWorld()
    world.commit(1)
    world.log.isHeld = true
    const lost = world.commit(2)
    world.log.isHeld = false
    world.failOver({ losesTail: true })
    expect(lost.response.topics[0]!.partitions[0]!.errorCode).toBe(ErrorCode.NOT_COORDINATOR)
    expect(world.committedOffset()).toBe(1)
  })

  it('keeps an offset commit that the new coordinator has, and returns it once committed', () => {
    const world = new GroupWorld()
    world.commit(1)
    world.log.isHeld = true
    world.commit(2)
    world.failOver()
    const fetched = world.fetch()
    expect(fetched.hasResponse).toBe(false)
    world.log.commit(0)
    expect(fetched.response.groups[0]!.topics[0]!.partitions[0]!.committedOffset).toBe(2)
  })

  it('rebalances if it is larger than the new coordinator allows', () => {
    const small = { maxSize: 2 }
    const world = new GroupWorld()
    world.stableGroup(3)
    Object.assign(world.config, small)
    world.failOver()
    expect(world.shard.classicGroup('g')!.state).toBe('PreparingRebalance')
  })

  it('emits events for loading and unloading', () => {
    const world = new GroupWorld()
    world.commit(1)
    world.failOver()
    const reported = world.events
      .filter(({ kind }) => kind.startsWith('coordinator.'))
      .map(({ kind, node, fields }) => [kind, node, fields.partition, fields.records ?? null])
    expect(reported).toEqual([
      ['coordinator.loaded', 'broker1', 0, 0],
      ['coordinator.unloaded', 'broker1', 0, null],
      ['coordinator.loaded', 'broker2', 0, 1],
    ])
    const states = world.events.filter(
      ({ kind, node }) => kind === 'group.state-changed' && node === 'broker2',
    )
    expect(states).toEqual([])
  })

  it('is loaded in steps if its log is large, and rejects requests meanwhile', () => {
    const world = new GroupWorld({ config: { offsetsLoadBufferBytes: 10_000 } })
    for (let index = 0; index < 3000; index += 1) world.commit(index, { groupId: `g${index % 50}` })
    world.log.readCount = 0
    world.failOver({ isLoading: true })
    const early = world.fetch('g7').response.groups[0]!
    expect(early.errorCode).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
    world.run(1)
    expect(world.log.readCount).toBeGreaterThan(20)
    expect(world.committedOffset('g7')).toBe(2957)
    expect(world.shard.persisted()).toEqual(world.replayed())
  })
})
