import { SimRandom } from '../../src/sim/sim-random.ts'

export type PatternCase = readonly [pattern: string, ...texts: string[]]

/** Splits a raw template at white space. */
function words(template: TemplateStringsArray): string[] {
  return String.raw(template).trim().split(/\s+/)
}

function cases(patterns: readonly string[], ...texts: string[]): PatternCase[] {
  return patterns.map((pattern) => [pattern, ...texts])
}

export const FIXED_CASES: readonly PatternCase[] = [
  ...cases(
    words`\pL+ \x{6f}rders \0157rders \u006frders \Gorders [a-z]\H+ [\h] \Qa.b\E \Qa.b [\Qa.b\E]+
      \p{Alpha}+ (?i)ORDERS (?ii)ORDERS or(?i)DERS (?i:OR)ders (?i)O(?-i)RDERS ^(?!_).* o|orders
      .*(?<!\.b) ((?!der).)* (?<=^_.*)s [a-z&&[^h]]+ [^a-c[h]]+ []h] [\w-.]+ \w++s (?>o|or)ders
      (?<first>.)(.*) .{1,249} .{2,2147483647} h{1}{2}`,
    'orders',
    '_schemas',
    'a.b',
    'h',
  ),
  ...cases(
    words`(\w+)-\1 (?i)(\w+)-\1 (?<x>\w+)-\k<x> (x)?eu-\1eu (eu)-\11 (?:(e)|(u)|-)+ (?:(.)u-?)*eu`,
    'eu-eu',
    'eu-EU',
    'eu-eu1',
  ),
  ...cases(
    words`([a-z]+[.-]?)+\.dlq ^(?!_)([a-z]+[.-]?)+\.dlq`,
    'customer-notifications-delivery-status',
    'customer-notifications.dlq',
  ),
  ...cases(
    words`a$ a\Z a\z (?m)^ (?m)$ (?d)a$ (?md)^. a. (?s)a. (?d)a. a\R a\R\n a\R+\n a\v a\s a\cJ`,
    'a\n',
    'a\r\n',
    'a\rb',
    'a\u0085',
  ),
  ...cases(
    words`(?i)é (?iu)é (?iu)[à-ü] (?iu)k (?i)k \w \s \h . \p{Lu} (?i)\p{Lu} (?i)\p{Upper}
      \p{sc=latin} \p{gc=Nd} \p{IsL} \p{IsAlpha} \p{IsAlnum} \p{IsPunct} \p{Punct} \p{IsGraph}
      \p{IsPrint} \p{IsBlank} \p{IsSpace} \p{IsXDigit} \p{IsASCII} \p{IsLower} (?i)\p{IsUpper}
      [\P{Digit}] \ud83d\ude00 \x{1F600} \p{IsGreek} \b.`,
    'éÉ k\u212a\u00a0α$!٣7😀e\u0301',
  ),
  ...cases(
    words`( a) ) [ [] [^] [a *a a** a|+ a{2 a{2,1} a{,2} [b-a] \q \E [\b] \0 \xg (?z) (?P<n>a)
      (?#a) (?<1>a) (?<n-a) (?<n>a)(?<n>b) \k<n> \ka \p{L`,
  ),
]

const ATOMS = words`a a a b b A - . . \w \W [ab] [^a] [a-z&&[^b]] \p{Lower} \Qa-\E \R`
const ASSERTIONS = words`^ $ \b \B \G \Z \1 \2 (?<=a) (?<!b|a-) (?<=(.{1,2}))`
const GROUPS = words`( ( ( ( (?: (?: (?= (?! (?> (?i: (?ms:`
const QUANTIFIERS = words`* + ? * + ? *? +? ?? *+ ++ ?+ {2} {0,2} {1,2}? {2,}`
const LETTERS = ['a', 'a', 'a', 'b', 'b', 'A', '-', '\n']

/** Seeded patterns that combine groups, quantifiers and assertions over a small alphabet. */
export function randomCases(count: number): PatternCase[] {
  const random = SimRandom.ofSeed(1)
  const pick = (choices: readonly string[]): string => choices[random.below(choices.length)] ?? ''
  const several = (max: number, make: () => string): string[] =>
    Array.from({ length: 1 + random.below(max) }, make)
  const term = (depth: number): string => {
    const isGroup = depth > 0 && random.below(2) === 0
    const atom = isGroup
      ? `${pick(GROUPS)}${expression(depth - 1)})`
      : pick(random.below(6) === 0 ? ASSERTIONS : ATOMS)
    return random.below(2) === 0 ? atom : atom + pick(QUANTIFIERS)
  }
  const expression = (depth: number): string =>
    several(2, () => several(2, () => term(depth)).join('')).join('|')
  const text = (): string => several(6, () => pick(LETTERS)).join('')
  return Array.from({ length: count }, () => [expression(2), '', text(), text(), text()])
}
