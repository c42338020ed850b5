import { expect, it } from 'vitest'
import { PrincipalToLocalRules } from '../../../../broker/security/kerberos/principal-to-local.ts'
import { digestsOf, ownShortNames, shortNames } from '../../../comparison/sasl/short-names.ts'

it("maps principals as recorded from Kafka's KerberosShortNamer", () => {
  expect(digestsOf(ownShortNames())).toEqual(shortNames.require())
})

it.each([
  ['DEFAULT', 'a@OTHER', 'No rule in rules applies to a@OTHER'],
  ['DEFAULT', 'a/b/c@HOME', 'a/b/c@HOME has more than two components'],
  ['RULE:[1:$1@$0]', 'a@HOME', 'rules failed for a@HOME: the result "a@HOME" contains / or @'],
  ['RULE:[1:$2]', 'a@HOME', 'rules failed for a@HOME: "$2" names no component'],
])('says why %s gives %s no name', (rule, principal, problem) => {
  const rules = new PrincipalToLocalRules('rules', [rule])
  expect(rules.shortName(principal, 'HOME')).toEqual({ problem })
})

it('names an invalid rule', () => {
  expect(() => new PrincipalToLocalRules('rules', ['DEFAULT', 'RULE:[1]'])).toThrow(
    'rules has the invalid rule "RULE:[1]". Expected DEFAULT or RULE:',
  )
})
