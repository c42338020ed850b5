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
  /** These are built on demand, because only the REST API needs them. */
  readonly groups: () => readonly string[]
  readonly configs: () => readonly ConfigInfo[]
}

/** Pairs values with definitions. Undefined settings come first, and the last value wins. */
export function buildResult(
  keys: readonly ConfigKey[],
  values: readonly ValidatedConfigValue[],
  prefix = '',
): ValidationResult {
  const defined = new Map(keys.map((key) => [key.name, key]))
  const last = new Map(values.map((value) => [value.name, value]))
  const ordered = [...last.values()].filter(({ name }) => !defined.has(name))
  for (const name of defined.keys()) {
    const value = last.get(name)
    if (value !== undefined) ordered.push(value)
  }

  const infoOf = (value: ValidatedConfigValue): ConfigInfo => {
    const key = defined.get(value.name)
    return {
      definition: key === undefined ? null : definitionOf(key, prefix),
      value: valueOf(value, key?.type ?? null, prefix),
    }
  }
  return {
    problems: ordered
      .filter(({ errors }) => errors.length > 0)
      .flatMap(({ name, errors }) =>
        errors.map(({ kind, message }) => ({ name: prefix + name, kind, message })),
      ),
    groups: () => [...new Set(keys.flatMap(({ about }) => about?.group ?? []))],
    configs: () => ordered.map(infoOf),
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
