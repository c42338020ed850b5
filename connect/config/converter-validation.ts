import type { ConfigKey } from '../../src/base/config-def.ts'
import {
  validateConfigs,
  type ValidatedConfigValue,
  type RawConfigValues,
} from '../../src/base/config-validation.ts'
import type { Plugins } from '../plugins/plugins.ts'
import { wrongKindMessage } from './alias-settings.ts'
import { buildResult, type ValidationResult } from './validation-result.ts'
import { classesOf, classNamed, ownSettings, versionProblem } from './plugin-settings.ts'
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
  const classes = classesOf(plugins, kinds).map(({ className }) => className)
  const interfaceName = name === 'header.converter' ? 'HeaderConverter' : 'Converter'
  return common.flatMap((key): readonly ConfigKey[] => {
    if (key.name === name) {
      const about = { ...key.about, recommender: { validValues: () => classes } }
      const check: ConfigKey['check'] = (value) =>
        value === null || plugins.lookUp(kinds, String(value)) !== null
          ? versionError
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
  plugins: Plugins,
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
    const values = validateConfigs(keys, { 'converter.type': type, ...Object.fromEntries(own) })
    return [buildResult(keys, [...values.values()], prefix)]
  })
}

function kindsOf(name: ConverterSettingName): readonly ('converter' | 'header-converter')[] {
  return name === 'header.converter' ? ['converter', 'header-converter'] : ['converter']
}
