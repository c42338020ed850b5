import { expect, it } from 'vitest'
import { PLANS } from '../../../../../scenarios/catalogue/catalogue.ts'
import {
  capitalize,
  displayName,
  failureLabel,
} from '../../../../../scenarios/catalogue/lib/display-names.ts'

it('shows a description instead of the name of each expected probe', () => {
  const names = PLANS.flatMap((scenario) => scenario.expect.map(({ name }) => name))
  expect(names.map(displayName).filter((text) => text.startsWith('sometimes '))).toEqual([])
})

it('labels failed invariants and expectations', () => {
  expect(failureLabel('acknowledged-writes-survive')).toBe('acknowledged-writes-survive (D1)')
  expect(failureLabel('CRASH')).toBe('CRASH')
  expect(failureLabel('sometimes isr.shrunk')).toBe('"a follower was dropped from the ISR"')
  expect(failureLabel('no send fails')).toBe('"no send fails"')
})

it('capitalizes words but not identifiers', () => {
  const texts = ['a probe', 'acks=1 writes', 'kafkajs sends', 'read_committed waits']
  expect(texts.map(capitalize)).toEqual(['A probe', ...texts.slice(1)])
})
