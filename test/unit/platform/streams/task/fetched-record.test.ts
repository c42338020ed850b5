import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { deserializeOrNull, type Serde } from '../../../../../platform/streams/api/serde.ts'
import { Serdes } from '../../../../../platform/streams/serdes/serdes.ts'
import { FetchedRecord } from '../../../../../platform/streams/task/fetched-record.ts'
import { plainRecord } from '../../../../../src/client/consumer/consumer-record.ts'
import { BatchDecoder } from '../../../../../src/wire/batch-records.ts'
import { writeBatch } from '../../../../../src/wire/record-batch.ts'

const SOURCE = { topic: 't', partition: 3 }
const SERDES: readonly Serde<unknown>[] = [Serdes.string(), Serdes.long(), Serdes.bytes()]

const bytes = fc.oneof(
  fc.constant(null),
  fc.string({ maxLength: 20 }).map((text) => Buffer.from(text)),
  fc.string({ unit: 'binary' }).map((text) => Buffer.from(text)),
  fc.maxSafeInteger().map((value) => Serdes.long().serialize(value, 't')),
  fc.uint8Array({ minLength: 7, maxLength: 9 }).map((array) => Buffer.from(array)),
)
const records = fc.array(
  fc.record({
    key: bytes,
    value: bytes,
    timestampMs: fc.nat(),
    headers: fc.array(fc.record({ key: fc.string(), value: bytes }), { maxLength: 2 }),
  }),
  { minLength: 1 },
)

function outcomeOf(action: () => unknown): unknown {
  try {
    return { value: action() }
  } catch (error) {
    return { error: String(error) }
  }
}

describe('FetchedRecord', () => {
  it('has the fields, deserialized values and errors of a plain record', async () => {
    await fc.assert(
      fc.property(records, fc.constantFrom(0, 1), (inputs, codec) => {
        const batch = new BatchDecoder(writeBatch({ records: inputs, timestampMs: 0, codec }), 0)
        const pairs = inputs.map(() => {
          batch.advance()
          return { fetched: new FetchedRecord(SOURCE, batch), plain: plainRecord(SOURCE, batch) }
        })

        for (const { fetched, plain } of pairs) {
          expect(fetched).toMatchObject(plain)
          for (const serde of SERDES) {
            expect(outcomeOf(() => fetched.deserializeKey(serde))).toEqual(
              outcomeOf(() => deserializeOrNull(serde, plain.key, 't')),
            )
            expect(outcomeOf(() => fetched.deserializeValue(serde))).toEqual(
              outcomeOf(() => deserializeOrNull(serde, plain.value, 't')),
            )
          }
        }
      }),
    )
  })
})
