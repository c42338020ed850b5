import { messageOf } from '../../src/base/errors.ts'
import { parsePropertiesText } from '../../src/base/properties-text.ts'
import { isBrokerLogger } from '../../fixture/internal.ts'
import { LOG_LEVELS_SETTING, toLoggerLevel, type LogLevel } from '../../src/base/log-options.ts'
import { parseLogLevel } from '../log-flags.ts'

export type Environment = Readonly<Record<string, string | undefined>>
export type Warn = (message: string) => void

/** A broker setting from the environment. */
export interface VariableSetting {
  readonly variable: string
  readonly name: string
  readonly value: string
}

const PREFIX = 'KAFKA_'

/** Variables that configure the JVM, logging, Kafka's scripts or clients instead of the broker. */
const NOT_A_SETTING =
  /^KAFKA_((.*_)?OPTS|JMX_.*|(TOOLS_)?LOG4J_.*|VERSION|HOME|BOOTSTRAP_SERVERS|BROKERS|CONNECT_URL)$/

/**
 * Maps `KAFKA_*` variables to settings as the apache/kafka image does: `_` stands for `.`, `__` for
 * `_` and `___` for `-`. The image writes values to a properties file, so backslash escapes apply.
 */
export function settingsFromVariables(env: Environment): readonly VariableSetting[] {
  return Object.entries(env).flatMap(([variable, text]) => {
    if (text === undefined || !variable.startsWith(PREFIX) || NOT_A_SETTING.test(variable))
      return []
    const name = variable
      .slice(PREFIX.length)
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

/** Reads `KAFKA_LOG4J_ROOT_LOGLEVEL`, which the flag overrides, and `KAFKA_LOG4J_LOGGERS`. */
export function loggingFromVariables(
  env: Environment,
  flag: LogLevel | undefined,
  warn: Warn,
): { readonly logLevel: LogLevel; readonly properties: Readonly<Record<string, string>> } {
  const parse = (variable: string, text: string): LogLevel | null => {
    try {
      return parseLogLevel(text.trim())
    } catch (error) {
      warn(`${variable}: ignoring the level "${text}". ${messageOf(error)}`)
      return null
    }
  }
  const loggers = (env['KAFKA_LOG4J_LOGGERS'] ?? '').split(',').flatMap((entry) => {
    const [name = '', text = ''] = entry.split('=').map((part) => part.trim())
    if (!isBrokerLogger(name)) {
      if (name !== '') warn(`KAFKA_LOG4J_LOGGERS: ignoring the unknown logger "${name}"`)
      return []
    }
    const level = parse('KAFKA_LOG4J_LOGGERS', text)
    return level === null ? [] : [`${name}=${toLoggerLevel(level)}`]
  })
  const root = env['KAFKA_LOG4J_ROOT_LOGLEVEL'] ?? ''
  return {
    logLevel: flag ?? (root === '' ? null : parse('KAFKA_LOG4J_ROOT_LOGLEVEL', root)) ?? 'warn',
    properties: loggers.length === 0 ? {} : { [LOG_LEVELS_SETTING]: loggers.join(',') },
  }
}
