import { expect, it } from 'vitest'
import type { SettingNotice } from '../../../../connect/api/plugin-types.ts'
import type { JarResult } from '../../../../connect/check/jars/plugin-jars.ts'
import { checkNames } from '../../../../connect/check/setting-names.ts'
import { ConfigDef, setting } from '../../../../src/base/config-def.ts'
import {
  FILE_SINK,
  FILE_SOURCE,
  POSTGRES,
  registryConverter,
  transforms,
  type Settings,
} from './check-files.ts'
import {
  connectorOf,
  jarOf,
  kindsOf,
  sinkOf,
  sourceOf,
  STRINGS,
  UNKNOWN_CLASS,
  UNRESOLVED,
  type Case,
} from './rule-inputs.ts'

const FILTERED = transforms({ t: { type: 'Filter' } })

it.each<[name: string, others: Settings, ...expected: string[]]>([
  ['task.isolation', {}],
  ['tasks.mx', UNKNOWN_CLASS, 'warning doubtful'],
  ['topic', UNKNOWN_CLASS],
  ['transaction.boundary', {}, 'error ignored'],
  ['database.socketFactory', {}, 'error unknown'],
  ['database.hostnam', POSTGRES, 'error misspelled'],
  ['no.such.setting', POSTGRES, 'error unknown'],
  ['schema.nonsense', {}, 'error unknown'],
  ['decimal.format', {}, 'error unknown'],
  ['transforms.t.typ', { transforms: 't' }, 'error misspelled'],
  ['transforms.t.nonsense', { transforms: 't' }],
  ['transforms.t.negat', transforms({ t: { type: 'com.example.Own' } })],
  ['predicates.p.typ', { predicates: 'p', 'predicates.p.type': 'com.example.Own' }],
  ['transforms.t.schemas.enable', FILTERED, 'error unknown'],
  ['value.converter.schemas.enable', STRINGS, 'warning doubtful'],
  ['value.converter.schema.registry.url', STRINGS, 'warning doubtful'],
  ['value.converter.ssl.nonsense', STRINGS, 'error unknown'],
  ['value.converter.ssl.nonsense', registryConverter()],
  ['value.converter.schema.registry.urll', registryConverter(), 'error misspelled'],
  ['admin.override.client.id', {}],
  ['producer.override.client.id', { 'consumer.override.client.id': 'a' }, 'warning ignored'],
  ['topic.creation.default.partitions', {}, 'warning ignored'],
  ['topic.creation.enable', FILE_SOURCE, 'warning doubtful'],
  ['topic.creation.groups', FILE_SOURCE],
  ['topic.creation.a.partitions', { ...FILE_SOURCE, 'topic.creation.groups': UNRESOLVED }],
])('judges the name %s (%#)', (name, others, ...expected) => {
  const connector = sinkOf({ ...others, [name]: 'x' })
  checkNames(connector)

  const own = connector.findings.list().filter((each) => each.setting === name)
  expect(own.map(({ severity, kind }) => `${severity} ${kind}`)).toEqual(expected)
})

it.each([
  ['producer.acks', 'producer.ack', 'producer.override.acks'],
  ['acks', 'ack', 'ack'],
  ['producer.own', 'producer.owns', 'producer.owns'],
])('suggests for %s, beside the setting %s, %s', (name, own, suggestion) => {
  const plugin = { ...sourceOf().plugin, config: new ConfigDef([setting(own, 'string', null)]) }
  const source = connectorOf({ ...FILE_SOURCE, [name]: 'x' }, { plugin })

  checkNames(source)
  expect(source.findings.list().at(-1)).toMatchObject({ setting: name, suggestion })
})

interface Jar extends Partial<Omit<JarResult, 'names'>> {
  readonly defines?: string[]
  readonly constant?: string
  readonly isBundled?: boolean
}

it.each<Case<Jar>>([
  ['tasks.max', {}],
  ['file', {}, 'unknown'],
  ['batch.size', { isConverted: true }],
  ['batch.size', { defines: ['batch.size'] }],
  ['batch.size', { defines: [] }],
  ['batch.size', { constant: 'batch.size' }],
  ['batch.size', { constant: 'batch.' }, 'doubtful'],
  ['known.extra', {}, 'unknown'],
  ['known.extra', { constant: 'known.' }],
  ['client.extra', { isConverted: true, defines: ['client.extra'] }, 'note'],
  ['client.extra', { constant: 'client.extra' }, 'doubtful'],
  ['client.extra', { constant: 'client.' }, 'doubtful'],
  ['client.extra', { defines: ['client.(\\w+)'] }, 'doubtful'],
  ['client.extra', { constant: 'client.', defines: ['client.extras'] }, 'misspelled'],
  [
    'client.extra.setting',
    { constant: 'client.', defines: ['client.extra.setting.ms'] },
    'doubtful',
  ],
  ['client.blacklist', { constant: 'client.' }, 'unknown'],
  ['client.extra', { isBundled: false, defines: ['client.extra'] }],
  ['client.extra', { isBundled: false, constant: 'client.extra' }, 'doubtful'],
  ['client.extra', { isBundled: false, defines: [] }, 'doubtful'],
  ['client.extra', { isBundled: false, defines: [], verdict: 'unknown' }],
])(
  'judges the name %s with the jar %j',
  (name, { defines = ['z'], constant, isBundled = true, ...parts }, ...expected) => {
    const jar = jarOf({
      ...parts,
      names: new Set(defines),
      hasConstant: (text) => text === constant,
    })
    const plugin = { ...sourceOf().plugin, knowsSetting: (own: string) => own === 'known.extra' }
    const connector = connectorOf(
      { ...UNKNOWN_CLASS, [name]: 'x' },
      { jars: new Map([['connector.class', jar]]), ...(isBundled && { plugin }) },
    )

    checkNames(connector)
    expect(kindsOf(connector)).toEqual(expected)
  },
)

it.each<[Partial<SettingNotice>, string, ...string[]]>([
  [{ name: null }, 'x', 'doubtful: odd'],
  [{ name: 'extra', kind: 'doubtful' }, 'x', 'doubtful: odd'],
  [{ name: 'file' }, 'x', 'doubtful: odd'],
  [{ name: 'extra', kind: 'removed' }, 'x', 'removed: odd'],
  [{ name: 'a.blacklist', kind: 'removed' }, '', 'removed: odd'],
  [
    { name: 'a.blacklist', kind: 'removed' },
    'x',
    'removed: odd. Production ignores the filter, so the data that it should withhold is published',
  ],
  [{ name: 'database.history', inOriginal: 'ignored' }, 'x', 'removed: odd'],
])('reports the notice %j about the value "%s"', (parts, text, ...expected) => {
  const notice: SettingNotice = { kind: 'ineffective', name: null, message: 'odd', ...parts }
  const plugin = { ...sinkOf().plugin, knowsSetting: () => true, notices: () => [notice] }
  const sink = connectorOf({ ...FILE_SINK, [notice.name ?? 'file']: text }, { plugin })

  checkNames(sink)
  expect(sink.findings.list().map(({ kind, message }) => `${kind}: ${message}`)).toEqual(expected)
})

it('omits the notice about a setting that the jar defines', () => {
  const jars = new Map([
    ['connector.class', jarOf({ names: new Set([...Object.keys(POSTGRES), 'column.blacklist']) })],
  ])
  const source = connectorOf({ ...POSTGRES, 'column.blacklist': 'a' }, { jars })

  checkNames(source)
  expect(kindsOf(source)).toEqual([])
})
