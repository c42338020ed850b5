import { expect, it } from 'vitest'
import { checkSettings } from '../../../../connect/check/check-settings.ts'
import { validateWithJars } from '../../../../connect/check/jars/jar-validation.ts'
import type { JarClass, PluginJars } from '../../../../connect/check/jars/plugin-jars.ts'
import { FILE_SINK, JDBC_SINK, transforms, type Settings } from './check-files.ts'
import {
  connectorOf,
  kindsOf,
  resolvedOf,
  STRINGS,
  UNKNOWN_CLASS,
  UNRESOLVED,
  WORKER,
  type Case,
} from './rule-inputs.ts'

type Validation = Awaited<ReturnType<PluginJars['validate']>>
type Description = Awaited<ReturnType<PluginJars['describe']>>

const OWN: JarClass = { className: 'com.example.Own', kind: 'sink', classPath: [] }
const DESCRIPTION = { version: '1', types: {} }
const BLOCKED = { kind: 'blocked', operations: ['connect'] } as const
const THREW = { kind: 'threw', message: 'crash' } as const
const OPEN = { password: UNRESOLVED }

const rejecting = (name: string, message = 'bad') => ({
  kind: 'returned' as const,
  result: [{ setting: name, message }],
})

interface Jar {
  readonly settings?: Settings
  readonly described?: Description
  readonly validated?: Validation
  readonly parsed?: Validation
  readonly allowsConnections?: boolean
}

function jarsOf({ described, validated, parsed, allowsConnections = false }: Jar = {}): PluginJars {
  return {
    classes: [OWN],
    allowsConnections,
    describe: async () => described ?? { kind: 'returned', result: DESCRIPTION },
    validate: async () => validated ?? { kind: 'returned', result: [] },
    parse: async () => parsed ?? { kind: 'returned', result: [] },
    hasConstant: (_, text) => text === 'known',
  }
}

it.each<Case<Jar>>([
  ['may connect', { allowsConnections: true }, 'accepted'],
  ['does not load', { described: THREW }, 'unknown', 'invalid'],
  [
    'times out while loading',
    { described: { kind: 'unknown', reason: 'late' } },
    'unknown',
    'unchecked',
  ],
  ['is blocked while loading', { described: BLOCKED }, 'unknown', 'unchecked'],
  [
    'loads despite a block',
    { described: { ...BLOCKED, result: DESCRIPTION } },
    'accepted',
    'unchecked',
  ],
  [
    'rejects an unresolved setting',
    { settings: OPEN, validated: rejecting('password') },
    'unknown',
    'unchecked',
  ],
  [
    'quotes an unresolved value',
    { settings: OPEN, validated: rejecting('url', UNRESOLVED) },
    'unknown',
    'unchecked',
  ],
  ['throws with an unresolved value', { settings: OPEN, validated: THREW }, 'unknown', 'unchecked'],
  [
    'throws on an invalid value',
    { validated: THREW, parsed: rejecting('topics') },
    'rejected',
    'invalid',
  ],
  [
    'waives a required setting',
    { validated: { ...BLOCKED, result: [] }, parsed: rejecting('url') },
    'unknown',
    'unchecked',
  ],
  [
    'overlooks an invalid value',
    { validated: { ...BLOCKED, result: [] }, parsed: rejecting('topics') },
    'rejected',
    'invalid',
    'unchecked',
  ],
  [
    'confirms a required setting',
    { validated: { ...rejecting('url'), ...BLOCKED }, parsed: rejecting('url') },
    'rejected',
    'invalid',
    'unchecked',
  ],
])('judges a plugin that %s', async (_, jar, ...expected) => {
  const result = await validateWithJars(
    resolvedOf({ ...FILE_SINK, ...UNKNOWN_CLASS, ...jar.settings }),
    jarsOf(jar),
  )
  expect([result.jars.get('connector.class')?.verdict, ...kindsOf(result)]).toEqual(expected)
})

it.each<[Jar, string, boolean]>([
  [{}, 'known', true],
  [{}, 'other', false],
  [{ described: THREW }, 'known', false],
])('finds in the jar %j the constant "%s": %s', async (jar, text, expected) => {
  const { jars } = await validateWithJars(resolvedOf(UNKNOWN_CLASS), jarsOf(jar))
  expect(jars.get('connector.class')?.hasConstant(text)).toBe(expected)
})

it('passes each class of the right name and kind what the worker would', async () => {
  const json = 'org.apache.kafka.connect.json.JsonConverter'
  const classes: JarClass[] = [
    { ...OWN, className: 'a.Other', kind: 'header-converter' },
    { ...OWN, className: 'a.Other', kind: 'transform' },
    { ...OWN, kind: 'predicate' },
    { ...OWN, kind: 'transform' },
    { ...OWN, className: json, kind: 'converter' },
  ]
  const calls: unknown[] = []
  const validate: PluginJars['validate'] = async ({ className, kind }, settings) => {
    calls.push([className, kind, settings])
    return { kind: 'returned', result: [] }
  }
  const settings = {
    ...FILE_SINK,
    ...STRINGS,
    ...transforms({ t: { type: OWN.className, negate: 'true' } }),
  }

  const result = await validateWithJars(resolvedOf(settings), { ...jarsOf(), classes, validate })
  expect(calls).toEqual([
    [json, 'converter', { 'converter.type': 'key' }],
    [OWN.className, 'transform', { type: OWN.className }],
  ])
  expect(result.properties).toEqual(settings)
  expect(result.jarPlugins.map((plugin) => 'convertsHeaders' in plugin)).toEqual([
    false,
    false,
    false,
    false,
    true,
  ])
})

it.each<[string, string, boolean, ...string[]]>([
  ['connector.class', 'org.apache.kafka.connect.file.FileStreamSinkConnector', true, 'note'],
  ['connector.class', 'org.apache.kafka.connect.file.FileStreamSinkConnector', false],
  ['connector.class', JDBC_SINK['connector.class'], false, 'doubtful'],
  ['connector.class', 'com.example.Other', false, 'unchecked'],
  ['key.converter', 'org.apache.kafka.connect.json.JsonConverter', true],
  ['key.converter', 'org.apache.kafka.connect.NewConverter', true, 'note'],
  ['key.converter', 'RegexRouter', false, 'invalid'],
])(
  'says whose code ran for %s=%s (in the jars: %s)',
  async (name, className, isInJars, ...expected) => {
    const { definition, findings } = resolvedOf({ ...FILE_SINK, [name]: className })
    const own: JarClass = {
      ...OWN,
      className,
      kind: name === 'connector.class' ? 'sink' : 'converter',
    }

    await checkSettings(definition, WORKER, findings, {
      jars: { ...jarsOf(), classes: isInJars ? [own] : [] },
    })
    expect(
      findings
        .list()
        .filter((each) => each.setting === name)
        .map(({ kind }) => kind),
    ).toEqual(expected)
  },
)

it("does not expect the user's own plugin in the jars", async () => {
  const { definition, findings, plugin } = connectorOf(JDBC_SINK)
  await checkSettings(definition, { ...WORKER, userPlugins: [plugin] }, findings, {
    jars: jarsOf(),
  })
  expect(findings.list()).toEqual([])
})
