import { expect, it } from 'vitest'
import {
  canRestart,
  hasEndlessInput,
  type Rules,
} from '../../../../../scenarios/chaos/verdict/rules.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import { RELAY, rulesOf } from '../relay-history.ts'

it.each<[Rules['app'], boolean, boolean]>([
  ['command', true, false],
  ['connectors', true, true],
  ['function', false, false],
])(
  'the application type %s can restart (%s) and has endless input (%s)',
  (app, restarts, isEndless) => {
    const rules = { ...rulesOf(RELAY), app }
    expect([canRestart(rules), hasEndlessInput(rules)]).toEqual([restarts, isEndless])
  },
)

it('does not restart an aggregate, or an application that has only custom checks', () => {
  expect(canRestart(rulesOf(new OutputTarget({ output: 'out', guarantee: 'final-value' })))).toBe(
    false,
  )
  expect(canRestart({ ...rulesOf(RELAY), targets: [] })).toBe(false)
})
