import { describe, expect, it } from 'vitest'
import { ProducerIds } from '../../../../broker/server/producer-ids.ts'
import type { ControllerSender } from '../../../../broker/api/request-context.ts'
import { TimeoutError } from '../../../../src/base/errors.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'

type Done = (error: Error | null, response: unknown) => void

/** A controller that hands out blocks when the test says so. */
class Blocks {
  readonly requested: { body: unknown; done: Done }[] = []
  readonly given: [code: number, id: number][] = []
  readonly ids: ProducerIds

  constructor() {
    const channel: ControllerSender = {
      send: (_api, _version, body, _timeoutMs, done) => {
        this.requested.push({ body, done: done as Done })
      },
    }
    this.ids = new ProducerIds({ brokerId: 3, brokerEpoch: () => 8, channel, timeoutMs: 1000 })
  }

  next(count = 1): void {
    for (let i = 0; i < count; i += 1) {
      this.ids.next((code, id) => this.given.push([code, id]))
    }
  }

  respond(errorCode: number, producerIdStart = -1, producerIdLen = 0): void {
    this.requested.at(-1)!.done(null, { errorCode, producerIdStart, producerIdLen })
  }
}

describe('ProducerIds', () => {
  it('requests one block for all waiting callers when the first id is needed', () => {
    const blocks = new Blocks()
    blocks.next(3)
    expect(blocks.requested.map(({ body }) => body)).toEqual([{ brokerId: 3, brokerEpoch: 8 }])
    expect(blocks.given).toEqual([])
    blocks.respond(ErrorCode.NONE, 5000, 1000)
    expect(blocks.given).toEqual([
      [0, 5000],
      [0, 5001],
      [0, 5002],
    ])
  })

  it('uses every id of a block once before it requests the next', () => {
    const blocks = new Blocks()
    blocks.next()
    blocks.respond(ErrorCode.NONE, 10, 3)
    blocks.next(2)
    expect(blocks.requested).toHaveLength(1)
    blocks.next()
    expect(blocks.requested).toHaveLength(2)
    blocks.respond(ErrorCode.NONE, 100, 3)
    expect(blocks.given.map(([, id]) => id)).toEqual([10, 11, 12, 100])
  })

  it('requests another block for the callers that did not fit', () => {
    const blocks = new Blocks()
    blocks.next(5)
    blocks.respond(ErrorCode.NONE, 0, 2)
    expect(blocks.requested).toHaveLength(2)
    blocks.respond(ErrorCode.NONE, 10, 2)
    blocks.respond(ErrorCode.NONE, 20, 2)
    expect(blocks.given.map(([, id]) => id)).toEqual([0, 1, 10, 11, 20])
  })

  it('fails callers with a retriable error after a rejection, and retries for the next', () => {
    const blocks = new Blocks()
    blocks.next(2)
    blocks.respond(ErrorCode.STALE_BROKER_EPOCH)
    expect(blocks.given).toEqual([
      [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, -1],
      [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, -1],
    ])
    blocks.next()
    blocks.requested.at(-1)!.done(new TimeoutError('no controller'), null)
    blocks.next()
    blocks.respond(ErrorCode.NONE, 0, 1)
    expect(blocks.given.slice(2)).toEqual([
      [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, -1],
      [0, 0],
    ])
  })

  it('limits the number of waiting callers', () => {
    const blocks = new Blocks()
    blocks.next(10_001)
    expect(blocks.given).toEqual([[ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, -1]])
  })
})
