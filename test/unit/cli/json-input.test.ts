import { describe, expect, it } from 'vitest'
import { checkJsonVersion, JsonInput, parseJson } from '../../../cli/json-input.ts'

describe('JsonInput', () => {
  const input = new JsonInput({ topic: 't', partition: 1, list: [1, 2], big: 2 ** 40 })

  it('returns the fields that are present', () => {
    expect(input.topicPartition()).toEqual({ topic: 't', partition: 1 })
    expect(
      input
        .field('list')
        .array()
        .map((each) => each.int()),
    ).toEqual([1, 2])
    expect([input.field('big').long(), input.get('none')]).toEqual([2 ** 40, null])
  })

  it.each([
    [() => input.field('none'), 'No such field exists: `none`'],
    [() => input.field('topic').int(), 'Expected `Integer` value, received "t"'],
    [() => input.field('big').int(), 'Expected `Integer` value, received 1099511627776'],
    [() => input.field('topic').long(), 'Expected `Long` value, received "t"'],
    [() => input.field('list').string(), 'Expected `String` value, received [1,2]'],
    [() => input.field('topic').array(), 'Expected JSON array, received "t"'],
    [() => new JsonInput([]).get('x'), 'Expected JSON object, received []'],
    [() => checkJsonVersion(new JsonInput({ version: 2 })), 'Not supported version field value 2'],
  ])('rejects the wrong shape with the message of Kafka (%#)', (act, message) => {
    expect(act).toThrow(message)
  })

  it('rejects invalid JSON, and accepts a missing version', () => {
    expect(() => parseJson('{', 'Not JSON')).toThrow('Not JSON')
    checkJsonVersion(new JsonInput({}))
  })
})
