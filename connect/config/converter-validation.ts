import type { ConfigKey } from '../../src/base/config-def.ts'
import {
  validateConfigs,
  type ValidatedConfigValue,
  type RawConfigValues,
} from '../../src/base/config-validation.ts'
import type { Plugins } from '../plugins/plugins.ts'
import { wrongKindMessage } from './alias-settings.ts'
import { withConverterDefaults } from './converter-defaults.ts'
import { addError } from './distributed-checks.ts'
import { withoutNulls } from './null-values.ts'
import { redactText } from '../../src/base/redaction.ts'
import type { ValidationContext } from './validation-context.ts'
import { buildResult, type ValidationResult } from './validation-result.ts'
import {
  classesOf,
  classNamed,
  convertsHeaders,
  headerConverters,
  noHeadersMessage,
  ownSettings,
  versionProblem,
} from './plugin-settings.ts'
import type { WorkerConfig } from './worker-config.ts'

export type ConverterSettingName = 'key.converter' | 'value.converter' | 'header.converter'

/** Defines a converter's class and version settings, defaulting to the worker's converter. */
export function converterKeys(
  name: ConverterSettingName,
  common: readonly ConfigKey[],
  raw: RawConfigValues,
  worker: WorkerConfig,
  plugins: Plugins,
): readonly ConfigKey[] {
  const kinds = kindsOf(name)
  const inherited = plugins.lookUp(kinds, worker.config.string(name))
  const chosen = raw[name] ?? null
  const used = chosen === null ? inherited : plugins.lookUp(kinds, chosen.trim())
  const classExists = chosen === null || classNamed(plugins, chosen.trim()) !== null
  const wanted = raw[`${name}.plugin.version`] ?? null
  const versionError = chosen === null || used === null ? null : versionProblem(used, wanted)
  const isHeader = name === 'header.converter'
  const usable = isHeader ? headerConverters(plugins) : classesOf(plugins, kinds)
  const classes = usable.map(({ className }) => className)
  const headerError =
    isHeader && used !== null && !convertsHeaders(used) ? noHeadersMessage(used) : null
  const interfaceName = isHeader ? 'HeaderConverter' : 'Converter'
  return common.flatMap((key): readonly ConfigKey[] => {
    if (key.name === name) {
      const about = { ...key.about, recommender: { validValues: () => classes } }
      const check: ConfigKey['check'] = (value) =>
        value === null || plugins.lookUp(kinds, String(value)) !== null
          ? (headerError ?? versionError)
          : wrongKindMessage(String(value), interfaceName)
      return [{ ...key, defaultValue: inherited?.className ?? null, about, check }]
    }
    if (key.name !== `${name}.plugin.version`) return []
    const recommender = {
      validValues: () => (used === null ? [] : [used.version]),
      isVisible: () => classExists,
    }
    const about = { ...key.about, recommender }
    return [{ ...key, defaultValue: used?.version ?? null, about, check: () => versionError }]
  })
}

/** Validates the connector's own converters. The worker's were validated at startup. */
export function checkConverters(
  results: ReadonlyMap<string, ValidatedConfigValue>,
  raw: RawConfigValues,
  { worker, plugins }: ValidationContext,
): readonly ValidationResult[] {
  const names = ['header.converter', 'key.converter', 'value.converter'] as const
  return names.flatMap((name) => {
    const className = raw[name] ?? null
    if (className === null || (results.get(name)?.errors.length ?? 0) > 0) return []
    const plugin = plugins.lookUp(kindsOf(name), className.trim())
    if (plugin === null) return []
    const keys = ownSettings(plugin)
    const prefix = `${name}.`
    const own = Object.entries(raw)
      .filter(([each]) => each.startsWith(prefix))
      .map(([each, value]) => [each.slice(prefix.length), value] as const)
    const type = name.slice(0, name.indexOf('.'))
    const given = Object.fromEntries(own)
    const settings =
      type === 'header'
        ? withoutNulls(given)
        : withConverterDefaults(worker, plugin, withoutNulls(given))
    // The response shows the values, and the caller must not learn a password in a default URL.
    const shown = Object.entries(settings).map(([each, text]) => [each, redactText(text)] as const)
    const values = validateConfigs(keys, {
      'converter.type': type,
      ...Object.fromEntries(shown),
      ...given,
    })
    const isValid = [...values.values()].every(({ errors }) => errors.length === 0)
    const reports = isValid && !convertsHeaders(plugin) ? (plugin.validate?.(settings) ?? []) : []
    for (const { name: setting, kind, errors = [] } of reports) {
      for (const error of errors) addError(values, setting, null, error, kind)
    }
    return [buildResult(keys, [...values.values()], prefix)]
  })
}

function kindsOf(name: ConverterSettingName): readonly ('converter' | 'header-converter')[] {
  return name === 'header.converter' ? ['converter', 'header-converter'] : ['converter']
}
