// Follows the rules in Kafka's SharePartitionTest for locks and delivery counts. The tests control
// what is read from the log and when the share coordinator responds.
import { describe, expect, it } from 'vitest'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { fetchedOf, SharePartitionWorld } from '../../../support/broker/share-partition-world.ts'

const ACCEPT = 1
const RELEASE = 2
const REJECT = 3
const RENEW = 4

describe('acquisition', () => {
  it('locks records for one member until it acknowledges them', () => {
    const world = new SharePartitionWorld()
    expect(world.acquire('a', '0-4 5-9')).toBe('0-9x1')
    expect(world.acquire('b', '10-14')).toBe('10-14x1')
    expect(world.acknowledge('b', 0, 9, [ACCEPT])).toEqual(['INVALID_RECORD_STATE'])
    expect(world.acknowledge('a', 0, 9, [ACCEPT])).toEqual(['NONE'])
    expect(world.written).toEqual(['from 0 complete 10: 0-9:2x1'])
    expect(world.state()).toBe('10..14 [10-14:1x1]')
  })

  it('takes complete log batches, in ranges of the requested size', () => {
    const world = new SharePartitionWorld()
    const log = '0-4 5-9 10-14 15-19'
    expect(world.acquire('a', log, { maxRecords: 12, batchSize: 5 })).toBe('0-4x1 5-9x1 10-14x1')
    expect(world.acquire('b', log)).toBe('15-19x1')
  })

  it('respects a strict record limit, and gives the rest to the next member', () => {
    const world = new SharePartitionWorld()
    expect(world.acquire('a', '0-9', { maxRecords: 3, isStrict: true })).toBe('0-2x1')
    expect(world.share.fetchOffset).toBe(3)
    expect(world.acquire('b', '0-9', { maxRecords: 4, isStrict: true })).toBe('3-6x1')
    expect(world.state()).toBe('0..9 [0-6:1x1 7-9:0x0]')
  })

  it('stops when all locks are in use, and continues with released records', () => {
    const world = new SharePartitionWorld({ maxLocks: 10 })
    expect(world.acquire('a', '0-4 5-9')).toBe('0-9x1')
    expect(world.acquire('b', '10-14')).toBe('full')
    world.acknowledge('a', 5, 9, [RELEASE])
    expect(world.acquire('b', '5-9 10-14')).toBe('5-9x2')
    expect(world.acquire('b', '10-14')).toBe('full')
    world.acknowledge('a', 0, 4, [ACCEPT])
    expect(world.acquire('b', '10-14')).toBe('10-14x1')
  })

  it('skips compacted records', () => {
    const world = new SharePartitionWorld()
    world.acquire('a', '0-4 5-9')
    world.release('a')
    expect(world.acquire('b', '7-9')).toBe('7-9x2')
    world.acknowledge('b', 7, 9, [ACCEPT])
    expect(world.state()).toBe('10..10 []')
  })

  it('skips aborted transactions', () => {
    const world = new SharePartitionWorld()
    const fetched = fetchedOf('0-2 3-5 6-6 7-9').map((batch, index) => ({
      ...batch,
      producerId: 7,
      isTransactional: true,
      isControl: index === 2,
      isAbort: index === 2,
    }))
    const ranges = world.share.acquire({
      memberId: 'a',
      isStrict: false,
      maxRecords: 100,
      batchSize: 100,
      fetchOffset: 0,
      fetched,
      aborted: [{ producerId: 7, firstOffset: 3 }],
    })
    expect(ranges).toEqual([
      { firstOffset: 0, lastOffset: 2, deliveryCount: 1 },
      { firstOffset: 6, lastOffset: 9, deliveryCount: 1 },
    ])
    expect(world.state()).toBe('0..9 [0-2:1x1 3-5:4x1 6-9:1x1]')
  })
})

describe('an acknowledgement', () => {
  it('can have one type per record', () => {
    const world = new SharePartitionWorld()
    world.acquire('a', '0-4')
    expect(world.acknowledge('a', 0, 4, [ACCEPT, RELEASE, REJECT, 0, ACCEPT])).toEqual(['NONE'])
    expect(world.written).toEqual(['from 0 complete 4: 0-0:2x1 1-1:0x1 2-2:4x1 3-3:4x1 4-4:2x1'])
    expect(world.state()).toBe('1..4 [0-0:2x1 1-1:0x1 2-3:4x1 4-4:2x1]')
    expect(world.acquire('b', '0-4')).toBe('1-1x2')
  })

  it.each([
    ['of what was never delivered', 5, 9, 'INVALID_REQUEST'],
    ['that goes beyond', 3, 9, 'INVALID_REQUEST'],
    ['of a part', 1, 2, 'NONE'],
  ])('%s', (_, first, last, expected) => {
    const world = new SharePartitionWorld()
    world.acquire('a', '0-4')
    expect(world.acknowledge('a', first, last, [ACCEPT])).toEqual([expected])
  })

  it('is atomic', () => {
    const world = new SharePartitionWorld()
    world.acquire('a', '0-4')
    world.acquire('b', '5-9')
    expect(world.acknowledge('a', 0, 9, [ACCEPT])).toEqual(['INVALID_RECORD_STATE'])
    expect(world.written).toEqual([])
    expect(world.state()).toBe('0..9 [0-9:1x1]')
    expect(world.acknowledge('a', 0, 4, [ACCEPT])).toEqual(['NONE'])
  })

  it('counts when it is persisted, and is undone when that fails', () => {
    const world = new SharePartitionWorld()
    world.acquire('a', '0-4')
    world.isHeld = true
    const expected = world.acknowledge('a', 0, 4, [RELEASE])
    expect(expected).toEqual([])
    expect(world.share.fetchOffset).toBe(5)
    expect(world.acknowledge('a', 0, 4, [ACCEPT])).toEqual(['INVALID_RECORD_STATE'])
    world.respond()
    expect(expected).toEqual(['NONE'])
    expect(world.share.fetchOffset).toBe(0)
    world.isHeld = false
    world.acquire('b', '0-4')
    world.writeError = ErrorCode.COORDINATOR_NOT_AVAILABLE
    expect(world.acknowledge('b', 0, 4, [ACCEPT])).toEqual(['COORDINATOR_NOT_AVAILABLE'])
    expect(world.state()).toBe('0..4 [0-4:1x2]')
    world.writeError = ErrorCode.NONE
    expect(world.acknowledge('b', 0, 4, [ACCEPT])).toEqual(['NONE'])
  })
})

describe('a lock', () => {
  it('expires, and other members can acquire the records', () => {
    const world = new SharePartitionWorld({ lockMs: 1000 })
    world.acquire('a', '0-4')
    world.world.runFor(999)
    expect(world.share.fetchOffset).toBe(5)
    world.world.runFor(1)
    expect(world.written).toEqual(['from 0 complete 0: 0-4:0x1'])
    expect(world.changes).toBeGreaterThan(0)
    expect(world.acquire('b', '0-4')).toBe('0-4x2')
    expect(world.acknowledge('a', 0, 4, [ACCEPT])).toEqual(['INVALID_RECORD_STATE'])
  })

  it('is renewed where the group allows it', () => {
    const world = new SharePartitionWorld({ lockMs: 1000 })
    world.acquire('a', '0-4')
    world.world.runFor(900)
    expect(world.acknowledge('a', 0, 4, [RENEW])).toEqual(['NONE'])
    world.world.runFor(900)
    expect(world.share.fetchOffset).toBe(5)
    world.mayRenew = false
    expect(world.acknowledge('a', 0, 4, [RENEW])).toEqual(['INVALID_RECORD_STATE'])
    world.world.runFor(100)
    expect(world.share.fetchOffset).toBe(0)
  })

  it('that runs out while an acknowledgement is persisted does not undo it', () => {
    const world = new SharePartitionWorld({ lockMs: 1000 })
    world.acquire('a', '0-4')
    world.isHeld = true
    const expected = world.acknowledge('a', 0, 4, [ACCEPT])
    world.world.runFor(1500)
    expect(world.written).toHaveLength(1)
    world.respond()
    expect(expected).toEqual(['NONE'])
    expect(world.state()).toBe('5..5 []')
  })

  it('that ran out frees the records when an acknowledgement fails', () => {
    const world = new SharePartitionWorld({ lockMs: 1000 })
    world.acquire('a', '0-4')
    world.isHeld = true
    world.writeError = ErrorCode.COORDINATOR_NOT_AVAILABLE
    world.acknowledge('a', 0, 4, [ACCEPT])
    world.world.runFor(1500)
    world.respond()
    expect(world.acquire('b', '0-4')).toBe('0-4x2')
  })

  it('ends when the member leaves', () => {
    const world = new SharePartitionWorld()
    world.acquire('a', '0-4')
    world.acquire('b', '5-9')
    expect(world.release('a')).toEqual(['NONE'])
    expect(world.state()).toBe('0..9 [0-4:0x1 5-9:1x1]')
  })
})

describe('records that fail repeatedly', () => {
  it('are archived at the delivery limit', () => {
    const world = new SharePartitionWorld({ countLimit: 2 })
    for (const count of [1, 2]) {
      expect(world.acquire('a', '0-0')).toBe(`0-0x${count}`)
      world.acknowledge('a', 0, 0, [RELEASE])
    }
    expect(world.state()).toBe('1..1 []')
    expect(world.written.at(-1)).toBe('from 0 complete 1: 0-0:4x2')
  })

  it('are delivered in smaller groups, and alone on the last attempt', () => {
    const world = new SharePartitionWorld({ countLimit: 5 })
    const log = '0-7'
    const deliveries: string[] = []
    for (let round = 0; round < 7; round += 1) {
      const expected = world.acquire('a', log)
      deliveries.push(expected)
      world.release('a')
    }
    expect(deliveries).toEqual(['0-7x1', '0-7x2', '0-7x3', '0-3x4', '0-0x5', '1-1x5', '2-2x5'])
  })
})

describe('a new leader', () => {
  it('resumes from the persisted state, and redelivers unacknowledged records', () => {
    const world = new SharePartitionWorld({ startOffset: 5, persisted: '8-9:2x1 12-14:0x2' })
    expect(world.state()).toBe('5..14 [5-7:0x0 8-9:2x1 10-11:0x0 12-14:0x2]')
    expect(world.acquire('a', '5-14')).toBe('5-7x1 10-11x1 12-14x3')
    world.acknowledge('a', 5, 7, [ACCEPT])
    expect(world.state()).toBe('10..14 [10-11:1x1 12-14:1x3]')
  })

  it('begins at the end of the log for a group that has not consumed', () => {
    const world = new SharePartitionWorld({ startOffset: -1 })
    expect(world.state()).toBe('100..100 []')
  })
})

describe('the start of the log', () => {
  it('discards the records below it, even if they are acquired', () => {
    const world = new SharePartitionWorld()
    world.acquire('a', '0-4')
    world.acquire('b', '5-9')
    world.release('b')
    world.share.onLogStart(7)
    expect(world.share.fetchOffset).toBe(7)
    expect(world.acquire('c', '5-9')).toBe('7-9x2')
    expect(world.acknowledge('a', 0, 4, [ACCEPT])).toEqual(['NONE'])
    expect(world.acknowledge('c', 7, 9, [ACCEPT])).toEqual(['NONE'])
    expect(world.state()).toBe('10..10 []')
  })

  it('resets the window if no in-flight records remain', () => {
    const world = new SharePartitionWorld()
    world.acquire('a', '0-4')
    world.share.onLogStart(20)
    expect(world.state()).toBe('20..20 []')
    expect(world.acquire('a', '20-24')).toBe('20-24x1')
  })
})

describe('with a dead letter queue', () => {
  const deadLetterTopic = 'dlq.foo'

  it('persists ARCHIVING before it writes the records, and holds the start offset until then', () => {
    const world = new SharePartitionWorld({ deadLetterTopic })
    world.acquire('a', '0-2')
    world.isHeld = true
    const responses = world.acknowledge('a', 0, 2, [REJECT, 0, ACCEPT])
    expect(world.deadLetters).toEqual([])

    world.isHeld = false
    world.respond()
    expect([responses, world.deadLetters]).toEqual([['NONE'], ['0x1 rejected']])
    expect(world.state()).toBe('0..2 [0-0:3x1 1-1:4x1 2-2:2x1]')

    world.finishDeadLetters()
    expect(world.written).toEqual([
      'from 0 complete 2: 0-0:3x1 1-1:4x1 2-2:2x1',
      'from 0 complete 3: 0-0:4x1',
    ])
    expect(world.state()).toBe('3..3 []')
  })

  it.each<[string, (world: SharePartitionWorld) => unknown, string]>([
    ['rejected', (world) => world.acknowledge('a', 0, 0, [REJECT]), 'rejected'],
    ['released', (world) => world.acknowledge('a', 0, 0, [RELEASE]), 'limit'],
    ['left behind', (world) => world.release('a'), 'limit'],
    ['not acknowledged in time', (world) => world.world.runFor(30_001), 'limit'],
  ])('writes a record that is %s on its last delivery', (_, end, cause) => {
    const world = new SharePartitionWorld({ deadLetterTopic, countLimit: 1 })
    world.acquire('a', '0-0')
    end(world)

    expect(world.deadLetters).toEqual([`0x1 ${cause}`])
  })

  it('writes nothing for a rejection that could not be persisted', () => {
    const world = new SharePartitionWorld({ deadLetterTopic })
    world.acquire('a', '0-1')
    world.writeError = ErrorCode.COORDINATOR_NOT_AVAILABLE
    world.acknowledge('a', 0, 1, [REJECT])

    expect([world.deadLetters, world.state()]).toEqual([[], '0..1 [0-1:1x1]'])
  })

  it('writes a record whose last lock expires during a failed acknowledgement', () => {
    const world = new SharePartitionWorld({ deadLetterTopic, countLimit: 1 })
    world.acquire('a', '0-0')
    world.writeError = ErrorCode.COORDINATOR_NOT_AVAILABLE
    world.isHeld = true
    world.acknowledge('a', 0, 0, [ACCEPT])
    world.world.runFor(30_001)
    world.respond()

    expect(world.deadLetters).toEqual(['0x1 limit'])
  })

  it('resumes from the state of an earlier leader, without delivering the records again', () => {
    const world = new SharePartitionWorld({ deadLetterTopic, persisted: '0-0:3x1 1-1:3x5' })

    expect(world.deadLetters).toEqual(['0x1 rejected', '1x5 limit'])
    expect(world.acquire('a', '0-2')).toBe('2-2x1')
  })

  it('finishes after the last member has disconnected', () => {
    const world = new SharePartitionWorld({ deadLetterTopic })
    world.acquire('a', '0-0')
    world.acknowledge('a', 0, 0, [REJECT])
    world.share.fence()
    world.finishDeadLetters()

    expect(world.written.at(-1)).toBe('from 0 complete 1: 0-0:4x1')
  })
})
