// Keeps the secrets of a connector out of the page, and puts them back when the page saves it.
import type { SettingDefinition } from '../../../connect/config/config-infos.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { HIDDEN, redactSetting } from '../../../src/base/redaction.ts'
import type { ConnectWorkers } from '../../../fixture/connect/connect-workers.ts'
import { RestRejection } from '../../../fixture/connect/rest-rejection.ts'

export type Settings = Readonly<Record<string, string>>

/** The settings that name a plugin. */
const CLASS_SETTING =
  /^(?:connector\.class|(?:key|value|header)\.converter|(?:transforms|predicates)\..+\.type)$/
const PROVIDER_REFERENCE = /^\$\{[\w.-]+:[^${}]+\}$/
/** The statuses for a class name that is malformed, not installed or too long for a URL. */
const UNKNOWN_CLASS = new Set([400, 404, 414, 431])

export async function describePlugin(
  connect: ConnectWorkers,
  className: string,
): Promise<readonly SettingDefinition[]> {
  const path = `connector-plugins/${encodeURIComponent(className.toWellFormed())}/config`
  return (await connect.request('GET', path)) as readonly SettingDefinition[]
}

export async function readConfig(connect: ConnectWorkers, name: string): Promise<Settings> {
  return (await connect.request('GET', `connectors/${encodeURIComponent(name)}/config`)) as Settings
}

/** Hides PASSWORD settings, settings that are named like secrets, and secrets inside a value. */
export async function hideSecrets(connect: ConnectWorkers, config: Settings): Promise<Settings> {
  const passwords = await findPasswords(connect, config)

  const entries = Object.entries(config).map(([name, value]): [string, string] => {
    // A worker may also return null.
    if (!value || PROVIDER_REFERENCE.test(value)) return [name, value]
    return [name, passwords.has(name) ? HIDDEN : redactSetting(name, value)]
  })
  return Object.fromEntries(entries)
}

/** A secret returns only to its own setting, and only if the rest of the value is unchanged. */
export function restoreSecrets(edited: Settings, stored: Settings, shown: Settings): Settings {
  const entries = Object.entries(edited).map(([name, value]): [string, string] => {
    if (!value.includes(HIDDEN)) return [name, value]
    if (value === shown[name]) return [name, stored[name] ?? value]

    throw new ConfigError(`${name} is new or has changed, so replace ${HIDDEN} with the secret`)
  })
  return Object.fromEntries(entries)
}

/** Asks the worker, which also knows the plugins on `plugin.path`. */
async function findPasswords(
  connect: ConnectWorkers,
  config: Settings,
): Promise<ReadonlySet<string>> {
  const passwords = new Set<string>()

  for (const [setting, className] of Object.entries(config)) {
    if (!CLASS_SETTING.test(setting) || !className?.trim()) continue

    const prefix = setting === 'connector.class' ? '' : `${setting.replace(/\.type$/, '')}.`
    const definitions = await describePlugin(connect, className.trim()).catch(ignoreUnknownClass)
    for (const { name, type } of definitions) if (type === 'PASSWORD') passwords.add(prefix + name)
  }
  return passwords
}

function ignoreUnknownClass(error: unknown): readonly SettingDefinition[] {
  if (error instanceof RestRejection && UNKNOWN_CLASS.has(error.httpStatus)) return []
  throw error
}
