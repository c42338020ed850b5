import * as v from 'valibot'
import { expect, expectTypeOf, it } from 'vitest'
import type { Serde } from '../../../../../platform/streams/api/serde.ts'
import { Serdes } from '../../../../../platform/streams/serdes/serdes.ts'
import { WindowedSerdes } from '../../../../../platform/streams/serdes/windowed-serdes.ts'

const UUID = '123e4567-e89b-12d3-a456-426614174000'
const TIME_WINDOWED = WindowedSerdes.timeWindowed(Serdes.string(), 10)
const SESSION_WINDOWED = WindowedSerdes.sessionWindowed(Serdes.string())
const hexOf = (text: string): string => Buffer.from(text).toString('hex')

it.each<[Serde<unknown>, unknown, string]>([
  [Serdes.string(), 'é€', 'c3a9e282ac'],
  [Serdes.string(), '', ''],
  [Serdes.long(), -2, 'fffffffffffffffe'],
  [Serdes.long(), 2 ** 53 - 1, '001fffffffffffff'],
  [Serdes.bigint(), -(2n ** 63n), '8000000000000000'],
  [Serdes.integer(), -(2 ** 31), '80000000'],
  [Serdes.short(), 258, '0102'],
  [Serdes.double(), 1.5, '3ff8000000000000'],
  [Serdes.float(), 1.5, '3fc00000'],
  [Serdes.boolean(), true, '01'],
  [Serdes.boolean(), false, '00'],
  [Serdes.uuid(), UUID, hexOf(UUID)],
  [Serdes.bytes(), Buffer.of(0, 255), '00ff'],
  [Serdes.nullable(Serdes.short()), 1, '0001'],
  [Serdes.json(), { a: [1, null] }, hexOf('{"a":[1,null]}')],
  [Serdes.msgpack(), { a: [1, null] }, '81a1619201c0'],
  [TIME_WINDOWED, { key: 'k', window: { startMs: 60_000, endMs: 60_010 } }, '6b000000000000ea60'],
  [
    SESSION_WINDOWED,
    { key: 'k', window: { startMs: 1000, endMs: 5000 } },
    '6b000000000000138800000000000003e8',
  ],
])('writes and reads the standard bytes (%#)', (serde, value, hex) => {
  expect(serde.serialize(value, 'topic').toString('hex')).toBe(hex)
  expect(serde.deserialize(Buffer.from(hex, 'hex'), 'topic')).toEqual(value)
})

it.each<[Serde<unknown>, unknown, RegExp]>([
  [Serdes.string(), 5, /default serde, expects a string, but found the number 5; pass a keySerde/],
  [Serdes.long(), 2 ** 53, /expects an integer from/],
  [Serdes.long(), '1', /found the string '1'/],
  [Serdes.bigint(), 2n ** 63n, /signed 64-bit bigint/],
  [Serdes.integer(), 1.5, /found the number 1.5/],
  [Serdes.short(), 32_768, /from -32768 to 32767/],
  [Serdes.double(), 1n, /found the bigint 1n/],
  [Serdes.boolean(), [], /found an array/],
  [Serdes.uuid(), 'abc', /UUID string/],
  [Serdes.bytes(), 'abc', /expects a Buffer/],
  [Serdes.void(), {}, /expects null, but found an object/],
  [Serdes.json(), NaN, /JSON can represent/],
  [Serdes.json(), new Map([[1, 2]]), /an instance of Map/],
  [Serdes.msgpack(), () => {}, /plain data, but found a function/],
  [TIME_WINDOWED, 'k', /expects \{ key, window/],
])('rejects a value that it cannot write (%#)', (serde, value, message) => {
  expect(() => serde.serialize(value, 'topic')).toThrow(message)
})

it.each<[Serde<unknown>, string, RegExp]>([
  [Serdes.long(), '00000001', /expects 8 bytes, but found 4/],
  [Serdes.long(), '0020000000000001', /found 9007199254740993; use Serdes.bigint/],
  [Serdes.float(), '', /expects 4 bytes, but found 0/],
  [Serdes.boolean(), '02', /the byte 0 or 1, but found 2/],
  [Serdes.uuid(), '61', /UUID string/],
  [Serdes.void(), '00', /expects null/],
  [Serdes.json(), hexOf('{"a"'), /expects JSON, but found invalid text/],
  [Serdes.msgpack(), '9201', /expects MessagePack/],
  [Serdes.msgpack(), '91c1', /unused format/],
  [Serdes.msgpack(), '0101', /expects MessagePack/],
  [SESSION_WINDOWED, '6b000000000000ea60', /at least 16 bytes, but found 9/],
])('rejects bytes that it cannot read (%#)', (serde, hex, message) => {
  expect(() => serde.deserialize(Buffer.from(hex, 'hex'), 'topic')).toThrow(message)
})

it('infers the type from a parser, and applies the parser', () => {
  const serde = Serdes.json({ parse: v.parser(v.object({ id: v.number() })) })
  expectTypeOf(serde).toEqualTypeOf<Serde<{ id: number }>>()
  expect(() => serde.deserialize(Buffer.from('{"id":"1"}'), 'topic')).toThrow(/Expected number/)
  expect(() => Serdes.json({ schema: {} } as never)).toThrow(/Unknown option "schema"/)
})

it('keeps dates, buffers and large integers in MessagePack, and does not reuse its output', () => {
  const serde = Serdes.msgpack()
  const value = { at: new Date(1500), data: Buffer.of(1), id: 2n ** 60n, time: 2 ** 40 }
  const bytes = serde.serialize(value, 'topic')
  serde.serialize('something else', 'topic')
  const read = serde.deserialize(bytes, 'topic')
  bytes.fill(0)
  expect(read).toEqual(value)
})

it('partitions a windowed key by its inner key, and prepares the inner serde', async () => {
  const uses: unknown[] = []
  const inner = { ...Serdes.string(), prepare: async (use: unknown) => void uses.push(use) }
  const serde = WindowedSerdes.sessionWindowed(inner)
  const use = { topic: 'topic', isKey: true, isWriter: true }
  await serde.prepare?.(use)
  const bytes = serde.serialize({ key: 'k', window: { startMs: 1, endMs: 2 } }, 'topic')
  expect([serde.partitionKey?.(bytes).toString(), uses]).toEqual(['k', [use]])
})
