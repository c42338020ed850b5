import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { optionalSchema, structSchema } from '../../../../connect/api/data/schema.ts'
import { Struct } from '../../../../connect/api/data/struct.ts'
import { JsonWriter } from '../../../../connect/converters/json-writer.ts'
import { javaDouble } from '../../../../src/base/java-double.ts'

const writer = new JsonWriter({ hasNumericDecimals: false, replacesNull: true })

test('a result is not changed by later ones, or by a value that failed halfway', async () => {
  const name = fc.stringMatching(/^[a-zé€"]{1,9}$/)
  const length = fc.constantFrom(0, 1, 255, 256, 257, 70_000)

  await fc.assert(
    fc.property(fc.array(fc.tuple(name, length), { maxLength: 8 }), (cases) => {
      const objects = cases.map(([name, length]) => ({ [name]: 'x'.repeat(length) }))
      const results = objects.map((object) => {
        const schema = structSchema({ [Object.keys(object)[0]!]: optionalSchema('STRING') })
        const struct = new Struct(schema, object)
        expect(() => writer.bytes(null, ['written', struct])).toThrow('Mismatching schema')
        return writer.bytes(schema, struct)
      })

      expect(results.map(String)).toEqual(objects.map((object) => JSON.stringify(object)))
    }),
  )
})

test("a number has Java's text, whether or not its digits are written directly", async () => {
  const decimals = fc
    .tuple(fc.integer(), fc.nat(9))
    .map(([unscaled, scale]) => unscaled / 10 ** scale)
  const anyDouble = fc.double({ noNaN: true, noDefaultInfinity: true })

  await fc.assert(
    fc.property(fc.oneof(decimals, anyDouble), fc.maxSafeInteger(), (double, integer) => {
      expect(String(writer.bytes(optionalSchema('FLOAT64'), double))).toBe(javaDouble(double))
      expect(String(writer.bytes(optionalSchema('INT64'), integer))).toBe(String(integer))
    }),
    { numRuns: 2000 },
  )
})

test('a double has no trailing zeros, wherever it crosses the end of a slab', () => {
  for (let length = 0; length < 100; length += 1) {
    const fresh = new JsonWriter({ hasNumericDecimals: false, replacesNull: true })
    fresh.bytes(null, 'x'.repeat(length))
    const texts = Array.from({ length: 100 }, () => String(fresh.bytes(null, [1.5])))

    expect(new Set(texts)).toEqual(new Set(['[1.5]']))
  }
})
