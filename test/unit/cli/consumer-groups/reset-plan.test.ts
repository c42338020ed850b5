import { describe, expect, it, vi } from 'vitest'
import { exportPlan, parsePlan } from '../../../../cli/consumer-groups/reset-plan.ts'

const offsets = [
  { topic: 'a', partition: 0, offset: 5 },
  { topic: 'b', partition: 11, offset: 0 },
]

describe('a reset plan', () => {
  it('of one group leaves out its name, and is read again', () => {
    const text = exportPlan([{ groupId: 'g', offsets }], true)
    expect(text).toBe('a,0,5\nb,11,0\n')
    expect(parsePlan(text, 'g', vi.fn())).toEqual(new Map([['g', offsets]]))
  })

  it('of several groups names them, whatever is in their names', () => {
    const resets = ['g', 'with, comma "and" quotes'].map((groupId) => ({ groupId, offsets }))
    const text = exportPlan(resets, false)
    expect(text.split('\n')[2]).toBe('"with, comma ""and"" quotes",a,0,5')
    expect(parsePlan(text, null, vi.fn())).toEqual(
      new Map(resets.map((each) => [each.groupId, offsets])),
    )
  })

  it('rejects words where numbers belong, and a file without lines', () => {
    expect(() => parsePlan('a,b,c,d', 'g', vi.fn())).toThrow(
      'Cannot deserialize value of type `int`',
    )
    expect(() => parsePlan('', 'g', vi.fn())).toThrow('No content to map due to end-of-input')
  })
})
