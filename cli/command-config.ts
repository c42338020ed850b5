import { isProviderSetting } from '../src/base/config-references.ts'
import { ConfigError, messageOf } from '../src/base/errors.ts'
import { readTextWith } from '../src/base/limited-text.ts'
import {
  parsePropertiesText,
  decodeConfigText,
  parsePropertyEntries,
} from '../src/base/properties-text.ts'
import type { Properties } from '../src/client/index.ts'
import { resolveSettings } from '../src/real/config-providers.ts'
import { option, type OptionSpec, type ParsedOptions } from './options/option-parser.ts'
import type { ToolConnection } from './tool-admin.ts'
import { ToolError } from './tool-errors.ts'
import { toolHost } from './tool-host.ts'
import {
  CLIENT_RESTRICTIONS,
  findUnusedClientSecurity,
  mergeSettings,
} from '../src/base/restrictions.ts'

/** The options that `brokersOf` reads, as most of Kafka's tools word them. */
export const BROKER_OPTIONS: readonly OptionSpec[] = [
  option('bootstrap-server', 'REQUIRED: host:port of one or more brokers.', 'server to connect to'),
  option('command-config', 'A properties file for the admin client.', 'config file'),
]

/** Reads a client's properties and resolves its config provider references. Throws `ToolError`. */
export function readProperties(path: string): Properties {
  try {
    return parseClientFile(readToolFile(path))
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    throw new ToolError(error.message, 'org.apache.kafka.common.config.ConfigException')
  }
}

function parseClientFile(text: string): Properties {
  const { warn, providerSources } = toolHost()
  const literal = mergeSettings(parsePropertyEntries(text), CLIENT_RESTRICTIONS, warn)
  const { properties, warnings } = resolveSettings(literal, providerSources)
  for (const warning of warnings.concat(findUnusedClientSecurity(properties) ?? [])) warn(warning)
  return Object.fromEntries(Object.entries(properties).filter(([name]) => !isProviderSetting(name)))
}

/** Throws a `ToolError` that mirrors Java's exception if the file cannot be read. */
export function readLiteralProperties(path: string): Properties {
  return parsePropertiesText(readToolFile(path))
}

function readToolFile(path: string): string {
  try {
    return readTextWith(toolHost().readFile, path)
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code
    if (code === 'ENOENT') throw new ToolError(path, 'java.nio.file.NoSuchFileException')
    if (code === 'EACCES') throw new ToolError(path, 'java.nio.file.AccessDeniedException')
    if (code === 'EISDIR') throw new ToolError('Is a directory', 'java.io.IOException')
    throw new ToolError(messageOf(error), 'java.io.IOException')
  }
}

/** Reads `--bootstrap-server` and a properties file, by default that of `--command-config`. */
export function brokersOf(
  options: ParsedOptions,
  file = options.value('command-config'),
): ToolConnection {
  return {
    to: 'brokers',
    servers: options.value('bootstrap-server') ?? '',
    properties: file === null ? {} : readProperties(file),
  }
}

/** Like `brokersOf`, for the tools that also take `--bootstrap-controller`. */
export function nodesOf(options: ParsedOptions): ToolConnection {
  const brokers = brokersOf(options)
  const servers = options.value('bootstrap-controller')
  return servers === null ? brokers : { ...brokers, to: 'controllers', servers }
}

/** Reads `--command-config` for a command that Kafka does not have. Throws `ConfigError`. */
export function readCommandConfig(path: string | undefined): Properties {
  if (path === undefined) return {}
  let text: string
  try {
    text = readTextWith(toolHost().readFile, path)
  } catch (error) {
    throw new ConfigError(`cannot read --command-config: ${messageOf(error)}`)
  }
  return parseClientFile(text)
}

/** Strips any byte order mark. Throws `ToolError` with Kafka's message. */
export function readTextFile(path: string): string {
  try {
    return decodeConfigText(toolHost().readFile(path))
  } catch (error) {
    throw new ToolError(`Unable to read file ${path}`, 'java.io.IOException', { cause: error })
  }
}
