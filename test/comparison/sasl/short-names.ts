// Generated inputs for `sasl.kerberos.principal.to.local.rules`. A unit test replays the recording.
import { PrincipalToLocalRules } from '../../../broker/security/kerberos/principal-to-local.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { digest, Recording } from '../../../tools/recording.ts'

/** For each list of rules, the name of each principal or null. Null if the rules are invalid. */
export type ShortNames = Readonly<Record<string, readonly (string | null)[] | null>>

const FORMATS = [
  '1:$1',
  '1:$1@$0',
  '2:$1',
  '2:$2',
  '2:$1-$2@$0',
  '2:$1/$2',
  '1:$2',
  '1:$',
  '01:x$01',
]
const FILTERS = ['', '()', '(.*)', '(a.*)', '(.*@EXAMPLE.COM)', '([a-z]+)', '(\\w+-.*|App)', '([)']
const SUBSTITUTIONS = [
  '',
  's/@.*//',
  's/a/X/',
  's/a/X/g',
  's/(.)(.)/$2$1/g',
  's//-/g',
  's/a/$3/',
  's/[@-]/\\$/g',
]
const ENDINGS = ['', '/L', 'U', '//L']
const MALFORMED = [
  '',
  'default',
  'DEFAULT/L',
  'RULE:',
  'RULE:[:$1]',
  'RULE:[99999999999:$1]',
  'RULE:[1:$1]((a))',
  'RULE:[1:$1]s/a/b',
  'RULE:[1:$1]/l',
  'RULE:[1:$1] ',
  'RULE:[0:$0]',
  'RULE:[3:$3]',
]

const generated = FORMATS.flatMap((format) =>
  FILTERS.flatMap((filter) =>
    SUBSTITUTIONS.flatMap((substitution) =>
      ENDINGS.map((ending) => `RULE:[${format}]${filter}${substitution}${ending}`),
    ),
  ),
)

export const INPUT = {
  realm: 'EXAMPLE.COM',
  principals: [
    'alice',
    'alice/host',
    'alice@EXAMPLE.COM',
    'alice@example.com',
    'App@OTHER.ORG',
    'banana@EXAMPLE.COM',
    'kafka/broker-1.example.com@EXAMPLE.COM',
    'App/Admin@OTHER.ORG',
    'a/b/c@EXAMPLE.COM',
    'a\\@b@EXAMPLE.COM',
    'a/@EXAMPLE.COM',
    '@EXAMPLE.COM',
    'a$1@',
    'Straße-İΩ@EXAMPLE.COM',
  ],
  rules: [
    ['DEFAULT'],
    ...[...MALFORMED, ...generated].map((rule) => [rule]),
    ...generated.map((rule, index) => [
      rule,
      generated[(index * 37) % generated.length]!,
      'DEFAULT',
    ]),
  ],
}

export const shortNames = new Recording<string>({
  name: 'kerberos-names',
  command: 'npm run compare:sasl',
  sources: ['test/comparison/sasl/ShortNames.java'],
  cases: INPUT,
})

/** The recording has one digest for the rules that start alike, because the results are large. */
export function digestsOf(results: ShortNames): Record<string, string> {
  const groups = Map.groupBy(Object.entries(results), ([rules]) => rules.replace(/\].*/, ']'))
  return Object.fromEntries([...groups].map(([start, group]) => [start, digest(group)]))
}

export function ownShortNames(): ShortNames {
  return Object.fromEntries(INPUT.rules.map((rules) => [rules.join(), namesUnder(rules)]))
}

function namesUnder(texts: readonly string[]): ShortNames[string] {
  try {
    const rules = new PrincipalToLocalRules('rules', texts)
    return INPUT.principals
      .map((principal) => rules.shortName(principal, INPUT.realm))
      .map((result) => ('name' in result ? result.name : null))
  } catch (error) {
    if (error instanceof ConfigError) return null
    throw error
  }
}
