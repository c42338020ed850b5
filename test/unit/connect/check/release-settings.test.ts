import { expect, it } from 'vitest'
import { DELETE_MODE } from '../../../../connect/check/debezium/migrations.ts'
import { toCurrentSettings } from '../../../../connect/check/debezium/release-settings.ts'
import { PluginHistory } from '../../../../connect/check/debezium/releases.ts'
import type { SettingFacts } from '../../../../connect/check/debezium/setting-facts.ts'
import type { FindingKind } from '../../../../connect/check/findings.ts'
import { ConfigDef, setting } from '../../../../src/base/config-def.ts'
import { AVRO, type Settings } from './check-files.ts'
import { messagesOf, sourceOf, UNRESOLVED } from './rule-inputs.ts'

const INT: SettingFacts = { type: 'int' }
const REQUIRED = { isRequired: true }
const HEADERS = 'extended.headers.enabled'
const ADJUSTMENT = 'field.name.adjustment.mode'
const SCHEMA_NAMES = 'schema.name.adjustment.mode'

/** A setting in releases 3.7 and 3.8 of an invented plugin. */
type Change = [SettingFacts | null, SettingFacts | null]

interface Conversion {
  readonly facts: Record<string, Change>
  readonly settings?: Settings
  /** Default: 3.7. */
  readonly release?: string
  /** The settings of the user's jar. */
  readonly declared?: string[]
  /** The settings of Kafkette's plugin. Default: all. */
  readonly bundled?: string[]
  readonly earlier?: [FindingKind, string]
}

function convert({
  facts,
  settings = {},
  release = '3.7',
  declared,
  bundled = Object.keys(facts),
  earlier,
}: Conversion) {
  const changesAt = (index: number) =>
    Object.fromEntries(Object.entries(facts).map(([name, change]) => [name, change[index]]))
  const history: PluginHistory = Reflect.construct(PluginHistory, [
    'Own',
    { '3.7': changesAt(0), '3.8': changesAt(1) },
  ])
  const { findings, redactor, plugin } = sourceOf()
  const config = new ConfigDef(bundled.map((name) => setting(name, 'string', null)))
  if (earlier !== undefined) findings.add(...earlier, 'earlier')

  const current = toCurrentSettings({
    release,
    history,
    plugin: { ...plugin, config },
    prefix: '',
    settings,
    declared: new Set(declared),
    findings,
    redactor,
  })
  return { current, findings }
}

const unset = (name: string, ...change: Change): Conversion => ({ facts: { [name]: change } })
const given = (name: string, ...change: Change): Conversion => ({
  ...unset(name, ...change),
  settings: { [name]: 'x' },
})

const NEW_DEFAULT: Change = [{ default: 'old' }, { default: 'new' }]
const RENAMED: Conversion['facts'] = { 'a.blacklist': [{}, null], 'a.exclude.list': [{}, {}] }
const NOT_YET_RENAMED: Conversion['facts'] = { ...RENAMED, 'a.exclude.list': [null, {}] }
const DELETES: Conversion['facts'] = { 'delete.handling.mode': [{}, null], [DELETE_MODE]: [{}, {}] }

it.each<[string, Conversion, current: Settings, ...severities: string[]]>([
  ['a later setting', given('a', null, {}), {}, 'error'],
  ['one that the jar defines', { ...given('a', null, {}), declared: ['a'] }, { a: 'x' }],
  ['one that only tunes', given('timeout', null, {}), {}, 'warning'],
  ['one with its default', given('a', null, { default: 'x' }), {}, 'warning'],
  [
    'one that is newer than Kafkette',
    { ...given('a', null, {}), release: '3.8', bundled: [] },
    {},
    'note',
  ],
  ['a new one that Kafkette has', { ...given('a', null, {}), release: '3.8' }, { a: 'x' }],
  [
    'an old one that Kafkette lacks',
    { ...given('a', {}, {}), release: '3.8', bundled: [] },
    { a: 'x' },
  ],
  ['a setting without a successor', given('a', {}, null), {}, 'warning', 'note'],
  ['such a setting that only tunes', given('timeout', {}, null), {}, 'warning'],
  ['an invalid value', { ...given('a', INT, INT), declared: ['a'] }, {}, 'error'],
  ['one of a setting that is removed', { ...given('a', INT, null), declared: ['a'] }, {}, 'error'],
  [
    'one that a patch version may accept',
    { ...given('a', INT, {}), declared: ['a'] },
    {},
    'unchecked',
  ],
  [
    'one that the jar has rejected',
    { ...given('a', INT, INT), earlier: ['invalid', 'a'] },
    {},
    'error',
  ],
  [
    'one beside another error',
    { ...given('a', INT, INT), earlier: ['invalid', 'b'] },
    {},
    'error',
    'error',
  ],
  ['one that has a note', { ...given('a', INT, INT), earlier: ['note', 'a'] }, {}, 'note', 'error'],
  [
    'one whose default changes',
    given('a', { ...INT, default: '1' }, { default: '2' }),
    {},
    'error',
  ],
  [
    'an unresolved value',
    { ...unset('a', INT, INT), settings: { a: UNRESOLVED } },
    { a: UNRESOLVED },
  ],
  ['a value without a successor', given('a', {}, INT), {}, 'warning', 'note'],
  ['a default that changes', unset('a', ...NEW_DEFAULT), { a: 'old' }, 'warning'],
  ['one that stays', unset('a', { default: 'old' }, { default: 'old' }), {}],
  ['one that is added', unset('a', {}, { default: 'new' }), {}],
  ['one of a timeout', unset('timeout', ...NEW_DEFAULT), {}],
  ['one that Kafkette lacks', { ...unset('a', ...NEW_DEFAULT), bundled: [] }, {}],
  [
    'the default for schema names',
    unset(SCHEMA_NAMES, ...NEW_DEFAULT),
    { [SCHEMA_NAMES]: 'old' },
    'warning',
  ],
  ['a required setting', unset('a', REQUIRED, {}), {}, 'error'],
  ['one that the jar checks', { ...unset('a', REQUIRED, {}), declared: ['a'] }, {}],
  ['one that stays required', unset('a', REQUIRED, REQUIRED), {}],
  ['one that is required later', unset('a', {}, REQUIRED), {}, 'warning'],
  [
    'a filter beside its successor',
    { facts: RENAMED, settings: { 'a.blacklist': 'x', 'a.exclude.list': 'x' } },
    { 'a.exclude.list': 'x' },
    'note',
  ],
  [
    'an unread successor that withholds less',
    { facts: NOT_YET_RENAMED, settings: { 'a.blacklist': 'x,y', 'a.exclude.list': 'x' } },
    { 'a.exclude.list': 'x,y' },
    'warning',
    'warning',
  ],
  [
    'one that withholds more',
    { facts: NOT_YET_RENAMED, settings: { 'a.blacklist': 'x', 'a.exclude.list': 'x,y' } },
    { 'a.exclude.list': 'x' },
    'warning',
    'error',
  ],
  [
    'a chosen delete mode',
    { facts: DELETES, settings: { [DELETE_MODE]: 'x' } },
    { [DELETE_MODE]: 'x' },
  ],
  [
    'an unread delete mode',
    { facts: { ...DELETES, [DELETE_MODE]: [null, {}] }, settings: { [DELETE_MODE]: 'x' } },
    { [DELETE_MODE]: 'drop' },
    'error',
  ],
  ['headers that are added later', unset(HEADERS, null, {}), { [HEADERS]: 'false' }, 'warning'],
  ['their unread setting', given(HEADERS, null, {}), { [HEADERS]: 'false' }, 'error'],
  ['headers that exist', unset(HEADERS, {}, {}), {}],
])('converts %s (%#)', (_, conversion, expected, ...severities) => {
  const { current, findings } = convert(conversion)
  expect(current).toStrictEqual(expected)
  expect(findings.list().map(({ severity }) => severity)).toEqual(severities)
})

it.each<[Settings, string[], string | undefined]>([
  [{}, [ADJUSTMENT], undefined],
  [{ 'key.converter': AVRO }, [ADJUSTMENT], 'avro'],
  [{ 'key.converter': AVRO, [ADJUSTMENT]: 'avro_unicode' }, [ADJUSTMENT], 'avro_unicode'],
  [{ 'sanitize.field.names': 'true' }, [], undefined],
  [{ [ADJUSTMENT]: 'avro' }, [], 'avro'],
])('adjusts field names for %j, in a plugin with %j, as %s', (settings, bundled, expected) => {
  expect(
    convert({ ...unset('sanitize.field.names', {}, null), settings, bundled }).current[ADJUSTMENT],
  ).toBe(expected)
})

it.each([
  ['database.history', 'a.MemoryDatabaseHistory'],
  ['delete.handling.mode', 'rewrite'],
])('does not advise merely renaming %s=%s', (name, text) => {
  expect(messagesOf(convert({ ...unset(name, {}, null), settings: { [name]: text } }))).toContain(
    'is ignored; set ',
  )
})

it('keeps the current name in findings if the release reads it too', () => {
  expect(convert({ facts: RENAMED }).findings.writtenName('a.exclude.list')).toBe('a.exclude.list')
  expect(
    convert({ facts: DELETES, settings: { 'delete.handling.mode': 'none' } }).findings.writtenName(
      DELETE_MODE,
    ),
  ).toBe(DELETE_MODE)
})

it('substitutes a different server ID for each connector', () => {
  const idOf = (name: string) =>
    convert({ ...unset('id', { type: 'long' }, REQUIRED), settings: { name } }).current['id']
  expect(idOf('a')).not.toBe(idOf('b'))
})
