import type { SettingProblem } from '../api/connector-settings.ts'
import type { ConfigKey } from '../../src/base/config-def.ts'
import type { ValidatedConfigValue } from '../../src/base/config-validation.ts'
import type { ConfigType } from '../../src/base/config-value.ts'
import type { ConfigInfo } from './config-infos.ts'
import { definitionOf, textOfValue } from './plugin-settings.ts'

/** The validation results for a subset of a connector's settings. */
export interface ValidationResult {
  /** The errors in `configs`, with their kinds. */
  readonly problems: readonly SettingProblem[]
  readonly groups: readonly string[]
  readonly configs: readonly ConfigInfo[]
}

/** Pairs values with definitions. Undefined settings come first, and the last value wins. */
export function buildResult(
  keys: readonly ConfigKey[],
  values: readonly ValidatedConfigValue[],
  prefix = '',
): ValidationResult {
  const defined = new Map(keys.map((key) => [key.name, key]))
  const last = new Map(values.map((value) => [value.name, value]))
  const undefinedValues = [...last.values()].filter(({ name }) => !defined.has(name))
  const configs: ConfigInfo[] = undefinedValues.map((value) => ({
    definition: null,
    value: valueOf(value, null, prefix),
  }))
  for (const key of defined.values()) {
    const value = last.get(key.name)
    if (value === undefined) continue
    configs.push({ definition: definitionOf(key, prefix), value: valueOf(value, key.type, prefix) })
  }

  const problems = configs.flatMap(({ value: { name } }) => {
    const errors = last.get(name.slice(prefix.length))?.errors ?? []
    return errors.map(({ kind, message }) => ({ name, kind, message }))
  })
  return {
    problems,
    groups: [...new Set(keys.flatMap(({ about }) => about?.group ?? []))],
    configs,
  }
}

function valueOf(
  { name, value, recommended, errors, isVisible }: ValidatedConfigValue,
  type: ConfigType | null,
  prefix: string,
): ConfigInfo['value'] {
  return {
    name: `${prefix}${name}`,
    value: textOfValue(value, type),
    recommended_values: recommended.map((each) => textOfValue(each, type) ?? 'null'),
    errors: errors.map(({ message }) => message),
    visible: isVisible,
  }
}
