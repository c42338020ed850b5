// Validates the settings that a Java plugin or a Java client has, whether or not Kafkette has them.
import type { ConfigProblem } from '../../src/base/errors.ts'
import { ConfigDef, setting, type ConfigKey } from '../../src/base/config-def.ts'
import { invalidValue, type ConfigType } from '../../src/base/config-value.ts'
import { JAVA_SETTINGS } from './java-settings.ts'

const definitions = new Map<string, ConfigDef>()

/**
 * `owner` is `producer`, `consumer`, `admin`, `topic` or a plugin class. For a class, the result
 * omits the settings that Kafkette's plugin defines, unless they have a range or choices.
 */
export function javaSettings(owner: string): ConfigDef {
  const known = definitions.get(owner)
  if (known !== undefined) return known
  const rules = Object.hasOwn(JAVA_SETTINGS, owner) ? JAVA_SETTINGS[owner] : undefined
  const keys = Object.entries(rules ?? {}).flatMap(([rule, names]) => {
    const [, type = '', valid] = /^(\w+)(?: (.+))?$/.exec(rule) ?? []
    return names
      .split(' ')
      .map((name) =>
        setting(name, type as ConfigType, null, { valid, check: choiceCheck(name, valid) }),
      )
  })
  const definition = new ConfigDef(keys)
  definitions.set(owner, definition)
  return definition
}

/** Returns null if the value is valid, or if the owner has no such setting. */
export function javaProblem(owner: string, name: string, text: string): ConfigProblem | null {
  const definition = javaSettings(owner)
  return definition.keys.has(name) ? definition.findProblem(name, text) : null
}

/** `valid` is not enforced if a choice has a hyphen, or a parameter after a colon. */
function choiceCheck(name: string, valid = ''): ConfigKey['check'] {
  const [, ignoresCase, list] = /^(\(case insensitive\) )?\[(.*, .*)\]$/.exec(valid) ?? []
  if (list === undefined || !/[-:]/.test(list)) return undefined
  const choices = list.replaceAll(/:[^,]*/g, ':P.+').replaceAll(', ', '|')
  const pattern = new RegExp(`^(?:${choices})$`, ignoresCase === undefined ? '' : 'i')
  return (value) =>
    pattern.test(String(value))
      ? null
      : {
          kind: 'unknown-choice',
          message: invalidValue(name, String(value), `String must be one of: ${list}`),
        }
}
