import type { ConfigDef, ConfigKey } from '../../src/base/config-def.ts'
import {
  validateConfigs,
  type ValidatedConfigValue,
  type RawConfigValues,
} from '../../src/base/config-validation.ts'
import type { ConnectorPlugin } from '../api/plugin-types.ts'
import { RequestError } from '../api/errors.ts'
import type { Plugins } from '../plugins/plugins.ts'
import { aliasSettings } from './alias-settings.ts'
import { buildResult, type ValidationResult } from './validation-result.ts'
import type { ConfigInfos } from './config-infos.ts'
import { connectorSettings } from './connector-settings.ts'
import { checkConverters, converterKeys } from './converter-validation.ts'
import { addError, checkExactlyOnce, checkSinkGroup } from './distributed-checks.ts'
import { withoutNulls } from './null-values.ts'
import { checkClientOverrides } from './override-validation.ts'
import { classNamed, missingConnector, versionProblem } from './plugin-settings.ts'
import { checkSinkTopics } from './sink-topics.ts'
import { pluginMode } from './worker-config.ts'
import type { ValidationContext } from './validation-context.ts'

/** Each alias adds a group of settings, whose validation repeats the alias about 40 times. */
const ALIAS_LIMITS = { entries: 2000, characters: 250_000 }
const LIST_LIMITS = {
  transforms: ALIAS_LIMITS,
  predicates: ALIAS_LIMITS,
  'topic.creation.groups': ALIAS_LIMITS,
  topics: { entries: 1_000_000, characters: Infinity },
}

/**
 * Validates a connector's common, plugin, transform, predicate, converter and client settings. The
 * groups, errors and counts match Java's AbstractHerder.validateConnectorConfig. Rejects with
 * `RequestError` for an unknown class, or `ConfigError` for an unparsable client override.
 */
export async function validateConnector(
  properties: RawConfigValues,
  context: ValidationContext,
): Promise<ConfigInfos> {
  const { className, problems, groups, configs } = await runValidation(properties, context)
  return { name: className, error_count: problems.length, groups: groups(), configs: configs() }
}

/** Like `validateConnector`, but keeps the kind of each error, which the REST API does not have. */
export async function runValidation(
  properties: RawConfigValues,
  context: ValidationContext,
): Promise<ValidationResult & { readonly className: string }> {
  const raw = (await context.resolve?.(properties)) ?? properties
  checkListSizes(raw)
  const className = raw['connector.class'] ?? null
  if (className === null) throw new RequestError(400, 'Connector config contains no connector type')
  const plugin = connectorOf(className, context.plugins)
  const problem = versionProblem(plugin, raw['connector.plugin.version'] ?? null)
  if (problem !== null)
    return { className, ...reportVersionMismatch(plugin, problem, raw, context) }

  const keys = workerKeys(connectorSettings[plugin.kind], plugin, raw, context)
  const results = validateConfigs(keys, raw, (name) => classNamed(context.plugins, name))
  checkKind(results, raw, plugin, context)
  rejectNulls(results, raw)
  const own = await validatePluginSettings(plugin, raw, context)
  const converters = checkConverters(results, raw, context)
  const infos = [
    buildResult([...keys, ...plugin.config.keys.values()], [...results.values(), ...own]),
    ...checkClientOverrides(plugin, raw, context),
    ...converters,
  ]
  return {
    className,
    problems: infos.flatMap(({ problems }) => problems),
    groups: () => [...new Set(infos.flatMap(({ groups }) => groups()))],
    configs: () => infos.flatMap(({ configs }) => configs()),
  }
}

function checkListSizes(raw: RawConfigValues): void {
  for (const [name, { entries, characters }] of Object.entries(LIST_LIMITS)) {
    const list = raw[name] ?? ''
    const hasTooMany = list.split(',', entries + 1).length > entries
    if (!hasTooMany && list.length <= characters) continue
    const limit = hasTooMany ? `${entries} entries` : `${characters} characters`
    throw new RequestError(413, `"${name}" has more than ${limit}; use several connectors`)
  }
}

function connectorOf(className: string, plugins: Plugins): ConnectorPlugin {
  const found = plugins.lookUp(['source', 'sink'], className.trim())
  if (found !== null) return found
  throw new RequestError(400, missingConnector(className, plugins) ?? '')
}

/** Adds this worker's defaults, plugin versions and recommended classes to the definitions. */
function workerKeys(
  def: ConfigDef,
  plugin: ConnectorPlugin,
  raw: RawConfigValues,
  { worker, plugins }: ValidationContext,
): readonly ConfigKey[] {
  const special = new Map<string, ConfigKey>()
  const common = [...def.keys.values()]
  for (const name of ['key.converter', 'value.converter', 'header.converter'] as const) {
    for (const key of converterKeys(name, common, raw, worker, plugins)) {
      special.set(key.name, key)
    }
  }
  const all = common.map((key) => {
    if (key.name === 'connector.plugin.version') return versionKey(key, plugin)
    return special.get(key.name) ?? key
  })
  return [...all, ...aliasSettings(raw, plugins)]
}

function versionKey(key: ConfigKey, { version }: ConnectorPlugin): ConfigKey {
  const recommender = { validValues: () => [version] }
  return { ...key, defaultValue: version, about: { ...key.about, recommender } }
}

function checkKind(
  results: Map<string, ValidatedConfigValue>,
  raw: RawConfigValues,
  plugin: ConnectorPlugin,
  { distributed }: ValidationContext,
): void {
  if (plugin.kind === 'sink') {
    checkSinkTopics(results, raw)
    if (distributed !== null) checkSinkGroup(results, raw, distributed)
  } else if (distributed !== null) {
    checkExactlyOnce(results, withoutNulls(raw), plugin, distributed)
  }
}

function rejectNulls(results: Map<string, ValidatedConfigValue>, raw: RawConfigValues): void {
  for (const [name, value] of Object.entries(raw)) {
    if (value !== null) continue
    addError(results, name, null, 'Null value can not be supplied as the configuration value.')
  }
}

/** Validates the plugin's settings and merges in the results of its `validate` method. */
async function validatePluginSettings(
  plugin: ConnectorPlugin,
  raw: RawConfigValues,
  { worker, plugins, create }: ValidationContext,
): Promise<readonly ValidatedConfigValue[]> {
  const results = validateConfigs(plugin.config.keys.values(), raw, (name) =>
    classNamed(plugins, name),
  )
  const properties = withoutNulls(raw)
  const connector = create?.(plugin, properties) ?? plugin.create()
  const reports = (await connector.validate?.(properties, pluginMode(worker))) ?? []
  for (const { name, kind, errors = [], recommendedValues, isVisible } of reports) {
    const found = results.get(name)
    results.set(name, {
      name,
      value: found?.value ?? raw[name] ?? null,
      errors: [...(found?.errors ?? []), ...errors.map((message) => ({ kind, message }))],
      recommended: recommendedValues ?? found?.recommended ?? [],
      isVisible: isVisible ?? found?.isVisible ?? true,
    })
  }
  return [...results.values()]
}

/** Only the common settings can be validated if the requested version is not installed. */
function reportVersionMismatch(
  plugin: ConnectorPlugin,
  problem: string,
  raw: RawConfigValues,
  context: ValidationContext,
): ValidationResult {
  const keys = [...connectorSettings.common.keys.values()].map((key) => {
    if (key.name === 'connector.plugin.version') return versionKey(key, plugin)
    const recommender = { isVisible: () => false }
    return /^\w+\.converter\.plugin\.version$/.test(key.name)
      ? { ...key, about: { ...key.about, recommender } }
      : key
  })
  const results = validateConfigs(keys, raw, (name) => classNamed(context.plugins, name))
  for (const name of ['connector.class', 'connector.plugin.version']) {
    addError(results, name, null, problem)
  }
  rejectNulls(results, raw)
  return buildResult(keys, [...results.values()])
}
