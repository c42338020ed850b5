import { describe, expect, it } from 'vitest'
import { choiceSetting, ConnectorSettings } from '../../../../connect/api/connector-settings.ts'
import { DRIVER_VERSIONS } from '../../../../connectors/common/drivers.ts'
import snowflake from '../../../../fixture/launch/servers/snowflake-driver/package.json' with { type: 'json' }
import { bundledPlugins } from '../../../../connectors/index.ts'
import { manifest } from '../../../../tools/build/manifest.ts'

const settings = new ConnectorSettings({
  settings: { prefix: { type: 'string' }, size: { type: 'int', default: 1 } },
  families: ['mask.*.chars'],
  renamed: { 'server.name': 'prefix', 'old.size': 'size' },
  ineffective: [{ names: 'pool.* threads', reason: 'There is one connection.' }],
  unsupported: [{ names: 'hive', accepted: ['false'], reason: 'There is no metastore.' }],
  check: ({ size }) => (size > 9 ? [{ name: 'size', message: 'size is too large' }] : []),
})

describe('connector settings', () => {
  it('read an older name, unless the current one is set', () => {
    expect(settings.read({ 'server.name': 'a', 'old.size': '2' })).toEqual({ prefix: 'a', size: 2 })
    const both = { 'server.name': 'a', prefix: 'b' }
    expect(settings.read(both).prefix).toBe('b')
    expect(settings.warnings(both)).toEqual([
      'server.name has no effect, because prefix replaces it',
    ])
  })

  it('apply a removed setting with a warning, and ignore it in strict mode', () => {
    const current = new ConnectorSettings({
      javaPlugin: 'Acme 3',
      settings: { hidden: { type: 'string', default: '' }, extra: { type: 'int', default: 0 } },
      renamed: { blacklist: 'hidden' },
      removed: { blacklist: 'hidden', extra: null, dropped: 'hidden' },
    })
    const given = { blacklist: 'ssn', extra: '1' }
    expect(current.read(given)).toEqual({ hidden: 'ssn', extra: 1 })
    expect(current.read(given, { strict: true })).toEqual({ hidden: '', extra: 0 })
    expect(current.warnings(given)).toEqual([
      'blacklist applies here, but not in production. Acme 3 ignores this removed setting; use hidden',
      'extra applies here, but not in production. Acme 3 does not have this setting',
    ])
    expect(current.warnings(given, { strict: true })[0]).toContain('blacklist has no effect')
    expect(current.read({ dropped: 'ssn' }).hidden).toBe('')
    expect(current.knows('dropped')).toBe(true)
    expect(current.warnings({ dropped: 'ssn' })).toEqual([
      'dropped has no effect. Acme 3 ignores this removed setting; use hidden',
    ])
  })

  it('require a setting under one of its names', () => {
    expect(settings.config.problemWith('server.name', 'a')).toBeNull()
    expect(settings.problems({})).toMatchObject([{ name: 'prefix' }])
    expect(() => settings.read({})).toThrow('"prefix"')
  })

  it('reject an unsupported setting unless it requests nothing', () => {
    expect(settings.problems({ prefix: 'a', hive: ' FALSE ' })).toEqual([])
    expect(() => settings.read({ prefix: 'a', hive: 'true' })).toThrow(
      'hive is not supported. There is no metastore.',
    )
  })

  it('warn about an ineffective setting', () => {
    expect(settings.warnings({ 'pool.size': '5', poolsize: '5' })).toEqual([
      'pool.size has no effect. There is one connection.',
    ])
  })

  it('check combinations only if every value is valid', () => {
    expect(settings.problems({ prefix: 'a', size: '10' })).toMatchObject([{ name: 'size' }])
    expect(settings.problems({ prefix: 'a', size: 'ten' })).toEqual([])
  })

  it('know the names that are not in the definition', () => {
    const names = ['mask.4.chars', 'threads', 'hive', 'mask', 'other']
    expect(names.filter((name) => settings.knows(name))).toEqual(names.slice(0, 3))
  })
})

it.each(['prefer', 'verify-ca', 'record.key'])('a choice accepts %s in any case', (choice) => {
  const mode = new ConnectorSettings({ settings: { mode: choiceSetting(['off', choice], '') } })
  expect(mode.read({})).toEqual({ mode: 'off' })
  expect(mode.read({ mode: choice.toUpperCase() })).toEqual({ mode: choice.toUpperCase() })
  expect(() => mode.read({ mode: 'on' })).toThrow(
    `must be one of (case insensitive): off, ${choice}`,
  )
})

it('the drivers are optional peers, and their install commands name the tested versions', () => {
  const { vitest: _, ...peers } = manifest.peerDependencies
  expect(Object.keys(DRIVER_VERSIONS)).toEqual(Object.keys(peers))
  expect({ ...manifest.devDependencies, ...snowflake.dependencies }).toMatchObject(DRIVER_VERSIONS)
})

it('the bundled plugins enforce every list of valid values that they declare', () => {
  const unchecked = bundledPlugins.flatMap(({ className, config }) =>
    [...config.keys.values()]
      .filter(({ name, valid }) => valid?.includes('[') && config.problemWith(name, '?') === null)
      .map(({ name }) => `${className}: ${name}`),
  )
  expect(unchecked).toEqual([])
})
