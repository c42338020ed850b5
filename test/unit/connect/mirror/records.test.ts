import { describe, expect, it } from 'vitest'
import {
  decodeCheckpoint,
  decodeOffsetSync,
  encodeCheckpoint,
  encodeHeartbeat,
  encodeOffsetSync,
  type EncodedRecord,
} from '../../../../connect/mirror/records.ts'
import { WireError } from '../../../../src/base/errors.ts'

const SYNC = { topic: 'topic1', partition: 3, upstreamOffset: 100, downstreamOffset: 42 }
const CHECKPOINT = { ...SYNC, topic: 'A.topic1', group: 'g1', metadata: '' }

const hex = ({ key, value }: EncodedRecord) => [key.toString('hex'), value.toString('hex')]

describe("the bytes that Apache Kafka's classes write", () => {
  it('for an offset sync', () => {
    expect(hex(encodeOffsetSync(SYNC))).toEqual([
      '0006746f7069633100000003',
      '0000000000000064000000000000002a',
    ])
  })

  it('for a checkpoint', () => {
    expect(hex(encodeCheckpoint(CHECKPOINT))).toEqual([
      '000267310008412e746f7069633100000003',
      '00000000000000000064000000000000002a0000',
    ])
  })

  it('for a heartbeat', () => {
    expect(hex(encodeHeartbeat('A', 'B', 1_700_000_000_000))).toEqual([
      '000141000142',
      '00000000018bcfe56800',
    ])
  })
})

it('reads back large offsets and long, non-ASCII text', () => {
  const checkpoint = {
    ...CHECKPOINT,
    group: 'grüppe',
    upstreamOffset: 2 ** 52,
    metadata: 'é'.repeat(2000),
  }
  expect(decodeCheckpoint(encodeCheckpoint(checkpoint))).toEqual(checkpoint)
  expect(decodeOffsetSync(encodeOffsetSync(SYNC))).toEqual(SYNC)
})

it('rejects a tombstone, a truncated record and an unknown version', () => {
  const { key, value } = encodeCheckpoint(CHECKPOINT)
  for (const wrong of [
    null,
    value.subarray(0, 9),
    Buffer.concat([Buffer.from([0, 1]), value.subarray(2)]),
  ]) {
    expect(() => decodeCheckpoint({ key, value: wrong })).toThrow(WireError)
  }
})
