// The errors and values that plugins exchange with the worker.
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { jsonConverterPlugin } from '../../../connect/converters/json-converter.ts'
import { narrowInteger, parseFloating } from '../../../connect/api/data/java-number.ts'
import { Decimal, decimalSchema } from '../../../connect/api/data/logical.ts'
import type { Value } from '../../../connect/api/data/value.ts'
import { parseHeaderText } from '../../../connect/api/data/values.ts'
import { ConnectError, DataError, RetriableConnectError } from '../../../connect/api/errors.ts'
import { causesOf } from '../../../connect/runtime/errors/failure-trace.ts'

const json = jsonConverterPlugin.create({ 'schemas.enable': 'false' }, 'value')
const write = (value: Value): string => String(json.fromConnectData('t', null, value))

it("errors follow Java's hierarchy and keep their codes", () => {
  class Throttled extends RetriableConnectError {}
  const errors = [new DataError('x'), new RetriableConnectError('x'), new Throttled('x')]
  for (const error of errors) expect(error).toBeInstanceOf(ConnectError)
  expect(
    errors.map((error) => [
      error.code,
      error instanceof RetriableConnectError,
      error instanceof Throttled,
    ]),
  ).toEqual([
    ['CONNECT_DATA', false, false],
    ['CONNECT_RETRIABLE', true, false],
    ['CONNECT_RETRIABLE', true, true],
  ])
})

it('schemaless floats are plain numbers that are written back as floats until replaced', () => {
  const data = json.toConnectData('t', Buffer.from('{"a":1.0,"b":[2.0,2]}'))
  expect(data).toStrictEqual({ schema: null, value: new Map(Object.entries({ a: 1, b: [2, 2] })) })
  expect(write(data.value)).toBe('{"a":1.0,"b":[2.0,2]}')
  expect(write((data.value as Map<Value, Value>).set('a', 'x'))).toBe('{"a":"x","b":[2.0,2]}')
})

it('maps and errors from another realm are recognized', () => {
  expect(write(runInNewContext('new Map([["a", 1]])') as Value)).toBe('{"a":1}')
  expect(causesOf(runInNewContext('new Error("a", { cause: new TypeError("b") })'))).toContain(
    'Caused by: TypeError: b',
  )
})

it('huge numbers and scales do not hang the worker', () => {
  const almostNumber = `${'1'.repeat(900_000)}x`
  expect(parseHeaderText(almostNumber).schema?.type).toBe('STRING')
  expect(parseFloating(almostNumber)).toBeNull()
  for (const scale of [999_999_999, -999_999_999])
    expect(narrowInteger(new Decimal(7n, scale), false, 64)).toBe(0)
  const decimal = new Decimal(1n << 4_799_998n, 0)
  expect(json.fromConnectData('t', decimalSchema(0), decimal)?.length).toBe(800_002)
})
