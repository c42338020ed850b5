// Compares the table of settings with the definitions, the source code and the reference page.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { entriesOf, settingRowOf } from '../../../../src/base/setting-support.ts'
import { SETTING_TABLE, type SettingScope } from '../../../../src/base/setting-table.ts'
import { settingNames, settingReference } from '../../../../tools/setting-reference.ts'

const ROOT = join(import.meta.dirname, '../../../..')
/** These files define, validate or describe settings without acting on them. */
const NOT_READERS =
  /(setting-table|config-keys|config-description|config-rules|tiered-storage|dynamic-constraints|topic-config-synonyms|worker-settings|client-config|java-settings)\.ts$/

/** The code reads this setting for its one accepted value. */
const BUILT_IN_PLUGIN = 'group.streams.topology.description.plugin.class'

function sourceOf(...patterns: string[]): string {
  return globSync(patterns, { cwd: ROOT })
    .filter((file) => !NOT_READERS.test(file))
    .map((file) => readFileSync(join(ROOT, file), 'utf8'))
    .join('\n')
}

const SHARED = sourceOf('src/{base,real}/**/*.ts', 'src/client/security/*.ts')
const BROKER = SHARED + sourceOf('broker/**/*.ts', 'fixture/{server,logging}/*.ts')
const WORKER = SHARED + sourceOf('connect/!(mirror)/**/*.ts', 'src/client/**/*.ts')

/** Names that the code builds: the pattern of the name, the code, and a name that must be read. */
const BUILT_NAMES: readonly (readonly [RegExp, string, string?])[] = [
  [/^compression\.\w+\.level$/, '`compression.${type}.level`'],
  [/^group\.((?:consumer|share|streams)\..+)$/, '`group.${name}`', '$1'],
  [/^group\.(consumer|share|streams)\.(?:min|max)\.(.+)$/, '`.${end}.`', '$1.$2'],
  [/^((?:\w+\.)*quota)\.window\.num$/, '`${prefix}.window.num`', '$1'],
  [/^((?:\w+\.)*quota)\.window\.size\.seconds$/, '`${prefix}.window.size.seconds`', '$1'],
  [/^(leader|follower)\.replication\.throttled\.rate$/, '}.replication.throttled.rate`'],
  [/^(leader|follower)\.replication\.throttled\.replicas$/, '}.replication.throttled.replicas`'],
  [/^sasl\.mechanism\..+\.protocol$/, '`sasl.mechanism.${role}.protocol`'],
  [/^sasl\.oauthbearer\.client\.credentials\./, 'client.credentials.client.${suffix}`'],
  [/^\w+\.converter\.plugin\.version$/, "settings['plugin.version']"],
  [/^\w+\.storage\.topic$/, '`${storage}.storage.topic`'],
  [/^\w+\.storage\.partitions$/, '`${storage}.storage.partitions`'],
  [/^\w+\.storage\.replication\.factor$/, '`${storage}.storage.replication.factor`'],
]

function isRead(scope: SettingScope, name: string): boolean {
  const source = scope === 'worker' ? WORKER : BROKER
  return (
    source.includes(`'${name}'`) ||
    BUILT_NAMES.some(
      ([pattern, code, other]) =>
        pattern.test(name) &&
        source.includes(code) &&
        (other === undefined || source.includes(`'${name.replace(pattern, other)}'`)),
    )
  )
}

describe.each(['broker', 'topic', 'group', 'worker'] as const)('the %s settings', (scope) => {
  const names = settingNames(scope)
  const withSupport = (support: string | undefined) =>
    names.filter((name) => settingRowOf(scope, name)?.support === support)
  const entries = SETTING_TABLE.filter(({ scopes }) => scopes.includes(scope)).flatMap(entriesOf)

  it('are all classified, once', () => {
    expect(withSupport(undefined)).toEqual([])
    expect(entries.filter((name, index) => entries.indexOf(name) !== index)).toEqual([])
  })

  it('are read by the code if they are implemented', () => {
    expect(withSupport('implemented').filter((name) => !isRead(scope, name))).toEqual([])
  })

  it('are not read by the code if they are unsupported', () => {
    // A rejected setting stops start-up, and the TLS code may reject it again for clients.
    const ignored = withSupport('unsupported').filter(
      (name) => settingRowOf(scope, name)?.isRejected !== true && name !== BUILT_IN_PLUGIN,
    )
    expect(ignored.filter((name) => isRead(scope, name))).toEqual([])
  })
})

it('gives a reason for every setting that is not implemented, and lists the others in full', () => {
  const wrong = SETTING_TABLE.filter(({ support, reason, names }) =>
    support === 'implemented' ? names.includes('*') : reason === undefined,
  )
  expect(wrong).toEqual([])
})

it('docs/reference/settings.md is up to date (npm run generate)', () => {
  expect(readFileSync(join(ROOT, 'docs/reference/settings.md'), 'utf8')).toBe(settingReference())
})
