import { expect, it } from 'vitest'
import { copyInput } from '../../../../src/base/copy-input.ts'

it('copies containers, dates and bytes at any depth', () => {
  const create = () => ({
    list: [new Date(1)],
    map: new Map([[1, Buffer.from('a')]]),
    set: new Set([1]),
  })
  const input = create()
  const copy = copyInput(input)

  input.list[0]?.setTime(2)
  input.map.get(1)?.write('b')
  input.set.clear()
  expect(copy).toStrictEqual(create())
})

it('keeps cycles and the key __proto__', () => {
  const input = JSON.parse('{"__proto__":1}') as { self?: object }
  input.self = input
  const copy = copyInput(input)

  expect(copy.self).toBe(copy)
  expect(Object.keys(copy)).toEqual(['__proto__', 'self'])
})

it('keeps the class of an instance with private fields, and captures its JSON', () => {
  class Money {
    #cents = 1
    add(): number {
      return (this.#cents += 1)
    }
    toJSON(): object {
      return { cents: this.#cents }
    }
  }
  const input = new Money()
  const copy = copyInput(input)

  input.add()
  expect(copy).toBeInstanceOf(Money)
  expect(JSON.stringify(copy)).toBe('{"cents":1}')
})
