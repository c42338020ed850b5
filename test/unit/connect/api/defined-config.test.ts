import { describe, expect, expectTypeOf, it } from 'vitest'
import { defineConfig } from '../../../../connect/plugin-api.ts'

const config = defineConfig({
  topic: { type: 'string', valid: 'non-empty string' },
  sizes: { type: 'list', default: [] },
  'max.wait.ms': { type: 'long', default: 500, valid: '[0,...]', documentation: 'How long.' },
  file: { type: 'string', default: null },
  even: {
    type: 'int',
    default: 2,
    check: (value) =>
      Number(value) % 2 === 0 ? null : `even must be even, it is ${String(value)}`,
  },
})

describe('defineConfig', () => {
  it('reads settings with their types and defaults', () => {
    const values = config.read({ topic: 't', sizes: 's, m', 'max.wait.ms': '7' })
    expect(values).toEqual({ topic: 't', sizes: ['s', 'm'], 'max.wait.ms': 7, file: null, even: 2 })
    expectTypeOf(values.topic).toEqualTypeOf<string>()
    expectTypeOf(values.sizes).toEqualTypeOf<readonly string[]>()
    expectTypeOf(values['max.wait.ms']).toEqualTypeOf<number>()
    expectTypeOf(values.file).toEqualTypeOf<string | null>()
  })

  it('reports invalid settings', () => {
    const wrong = (properties: Readonly<Record<string, string>>): (() => unknown) => {
      return () => config.read(properties)
    }
    expect(wrong({})).toThrow('Missing required configuration "topic"')
    expect(wrong({ topic: 't', 'max.wait.ms': '-1' })).toThrow('Value must be at least 0')
    expect(wrong({ topic: 't', even: '3' })).toThrow('even must be even, it is 3')
  })
})
