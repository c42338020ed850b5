import type { Environment } from '../../containers/images/index.ts'
import { messageOf } from '../../src/base/errors.ts'
import { isBrokerLogger } from '../../fixture/internal.ts'
import { LOG_LEVELS_SETTING, toLoggerLevel, type LogLevel } from '../../src/base/log-options.ts'
import { parseLogLevel } from '../log-flags.ts'

export type Warn = (message: string) => void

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
