import { InvalidArgumentError, Option } from 'commander'
import { didYouMean } from '../src/base/nearest-name.ts'
import { LOG_FORMATS, LOG_LEVELS, type LogFormat, type LogLevel } from '../src/base/log-options.ts'

export interface LogFlags {
  readonly logLevel?: LogLevel
  readonly logFormat?: LogFormat
}

/** A commander option with fixed choices, which suggests the nearest one for a typo. */
export function choiceOption(
  flags: string,
  description: string,
  choices: readonly string[],
): Option {
  return new Option(flags, description)
    .choices(choices)
    .argParser((text) => parseChoice(text, choices))
}

export function logLevelOption(defaultLevel: LogLevel): Option {
  return new Option('--log-level <level>', `minimum level to log; default: ${defaultLevel}`)
    .choices(LOG_LEVELS)
    .argParser(parseLogLevel)
}

export function logFormatOption(): Option {
  return choiceOption('--log-format <format>', 'log format; default: text', LOG_FORMATS)
}

/** Accepts pino's and log4j's level names. Throws `InvalidArgumentError`. */
export function parseLogLevel(text: string): LogLevel {
  return parseChoice(text.replace(/^off$/i, 'silent'), LOG_LEVELS)
}

/** Ignores case. Throws `InvalidArgumentError`. */
export function parseChoice<T extends string>(text: string, choices: readonly T[]): T {
  const choice = choices.find((each) => each === text.toLowerCase())
  if (choice !== undefined) return choice
  throw new InvalidArgumentError(
    `Allowed choices are ${choices.join(', ')}${didYouMean(text, choices)}.`,
  )
}
