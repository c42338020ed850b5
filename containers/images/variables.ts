// The naming rules that turn environment variables into settings.
import { parsePropertiesText } from '../../src/base/properties-text.ts'
import type { Draft } from './draft.ts'
import type { Environment, VariableSetting } from './service.ts'

/** Variables that configure the JVM, logging, Kafka's scripts or clients instead of a server. */
const NOT_A_SETTING =
  /^(KAFKA|CONNECT|SCHEMA_REGISTRY)_((.*_)?OPTS|JMX_.*|(TOOLS_)?LOG4J_.*|VERSION|HOME)$|^KAFKA_(BOOTSTRAP_SERVERS|BROKERS|CONNECT_URL)$|^SCHEMA_REGISTRY_URL$/
const JVM_VARIABLE = /^(KAFKA|CONNECT|SCHEMA_REGISTRY)_(.*_OPTS|JMX_.*)$|^(JMX_?[A-Z]+|HEAP_OPTS)$/

/**
 * Maps the variables with a prefix to settings as the apache/kafka image does: `_` stands for `.`,
 * `__` for `_` and `___` for `-`. Images write values to a properties file, so its escapes apply.
 */
export function settingsFromVariables(
  env: Environment,
  prefix = 'KAFKA_',
): readonly VariableSetting[] {
  return Object.entries(env).flatMap(([variable, text]) => {
    if (text === undefined || !variable.startsWith(prefix) || NOT_A_SETTING.test(variable))
      return []
    const name = variable
      .slice(prefix.length)
      .toLowerCase()
      .replaceAll(/_{1,3}/g, ({ length }) => '._-'.charAt(length - 1))
    // The line breaks of a YAML block, such as a PEM key, stay part of the value.
    const line = text
      .trim()
      .replaceAll('\r\n', '\n')
      .replaceAll(/(?<!\\)\n/g, '\\n')
    return [{ variable, name, value: parsePropertiesText(`value=${line}`)['value'] ?? '' }]
  })
}

/** Maps `KAFKA_CFG_*` variables. Bitnami's image keeps the underscore of a SASL listener's name. */
export function bitnamiSettings(env: Environment): readonly VariableSetting[] {
  return settingsFromVariables(env, 'KAFKA_CFG_').map((setting) => ({
    ...setting,
    name: setting.name.replace(/sasl\.(?=(ssl|plaintext)\.)/, 'sasl_'),
  }))
}

/** Maps the variables in `table` that are not blank to the settings that it names. */
export function renamedVariables(
  draft: Draft,
  table: Readonly<Record<string, string>>,
): readonly VariableSetting[] {
  return Object.entries(table).flatMap(([variable, name]) => {
    const value = draft.variable(variable)
    return value === undefined ? [] : [{ variable, name, value }]
  })
}

export function ignoreJvmVariables(draft: Draft): void {
  draft.ignore(draft.variablesLike(JVM_VARIABLE), 'there is no JVM')
}

export function splitList(text: string | undefined, separator: RegExp | string = ','): string[] {
  return (text ?? '')
    .split(separator)
    .map((item) => item.trim())
    .filter((item) => item !== '')
}
