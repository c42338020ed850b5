// The expected bytes were written by Kafka Connect 4.3.1.
import { describe, expect, it } from 'vitest'
import {
  offsetRecord,
  readOffsetRecord,
  sourceKey,
} from '../../../../connect/store/offset-records.ts'

describe('records of an offsets topic', () => {
  it('are compact JSON, or a tombstone for a deleted offset', () => {
    const record = offsetRecord({
      connector: 'c',
      partition: { filename: 'a' },
      offset: { position: 12n },
    })
    expect(String(record.key)).toBe('["c",{"filename":"a"}]')
    expect(String(record.value)).toBe('{"position":12}')
    expect(offsetRecord({ connector: 'c', partition: {}, offset: null }).value).toBeNull()
  })

  it('order their fields like a Java HashMap', () => {
    const expected = '["c",{"schema":"public","server":"x","db":1,"table":"t"}]'
    expect(sourceKey('c', { server: 'x', db: 1, schema: 'public', table: 't' })).toBe(expected)
    const many = Object.fromEntries(Array.from({ length: 20 }, (_each, at) => [`name${at}`, at]))
    const order = [19, 18, 17, 16, 6, 15, 5, 14, 4, 13, 3, 12, 11, 9, 10, 8, 7, 2, 1, 0]
    const inOrder = order.map((at) => `"name${at}":${at}`).join(',')
    expect(sourceKey('c', many)).toBe(`["c",{${inOrder}}]`)
  })

  it('are read back, or parsed as null when malformed', () => {
    const offset = { connector: 'c', partition: { a: 1 }, offset: { b: null, c: true } }
    const { key, value } = offsetRecord(offset)
    expect(readOffsetRecord(key, value)).toEqual(offset)
    expect(readOffsetRecord(key, null)).toEqual({ ...offset, offset: null })
    for (const bad of ['["c"]', '[1,{}]', '["c",[1]]', 'x', '{}']) {
      expect(readOffsetRecord(Buffer.from(bad), value)).toBeNull()
    }
    expect(readOffsetRecord(null, value)).toBeNull()
    expect(readOffsetRecord(key, Buffer.from('{"a":[1]}'))).toBeNull()
  })
})
