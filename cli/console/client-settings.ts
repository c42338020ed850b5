import type { Properties } from '../../src/client/index.ts'
import { readProperties } from '../command-config.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { ToolError, UsageError } from '../tool-errors.ts'

/** Java client configs that do not apply here. Both console tools work with raw bytes. */
const JAVA_ONLY = new Set([
  'key.serializer',
  'value.serializer',
  'key.deserializer',
  'value.deserializer',
  'enable.metrics.push',
])

/** Parses `key=value` entries. A missing value is empty, and the last duplicate wins. */
export function parseEntries(entries: readonly string[]): Properties {
  return Object.fromEntries(
    entries.map((entry) => {
      const at = entry.indexOf('=')
      return at < 0 ? [entry, ''] : [entry.slice(0, at), entry.slice(at + 1)]
    }),
  )
}

/** Reads an option or its deprecated name, which prints a notice. Throws if both are given. */
export function withDeprecatedName(
  options: ParsedOptions,
  names: { readonly old: string; readonly now: string },
  notice: (old: string, now: string) => string,
  io: ToolIo,
): readonly string[] {
  const { old, now } = names
  if (!options.has(old)) return options.values(now)
  if (options.has(now)) {
    throw new UsageError(`Options --${old} and --${now} cannot be specified together.`)
  }
  io.out(notice(old, now))
  return options.values(old)
}

export function settingsOfFile(paths: readonly string[]): Properties {
  const path = paths.at(-1)
  return path === undefined ? {} : readProperties(path)
}

export function withoutJavaOnly(properties: Properties): Properties {
  return Object.fromEntries(Object.entries(properties).filter(([name]) => !JAVA_ONLY.has(name)))
}

export function warnUnknownSettings(
  names: readonly { readonly name: string; readonly nearest: string | null }[],
  io: Pick<ToolIo, 'err'>,
): void {
  for (const { name, nearest } of names) {
    const hint = nearest === null ? '' : ` (did you mean "${nearest}"?)`
    io.err(`warning: unknown client setting "${name}"${hint}`)
  }
}

/** Throws `UsageError` or `ToolError` with Kafka's message. */
export function checkBootstrap(servers: string | null): string {
  if (servers === null || servers === '') {
    throw new UsageError('Error while validating the bootstrap address\n')
  }
  const isValid = servers
    .split(',')
    .every((server) =>
      /^(?:[A-Za-z_]+:\/\/)?(?:\[[^\]]+\]|[^:[\]\s]+):\d{1,5}$/.test(server.trim()),
    )
  if (!isValid) throw new ToolError('Please provide valid host:port like host1:9091,host2:9092\n')
  return servers
}

/** Applies the configs that a tool sets itself, and warns about each value that they replace. */
export function overrideSettings(
  configured: Properties,
  fixed: Properties,
  io: ToolIo,
): Properties {
  for (const [name, value] of Object.entries(fixed)) {
    const replaced = configured[name]?.trim() ?? value
    if (replaced === value) continue
    io.err(`warning: ${name}=${replaced} is ignored, because this tool sets it to ${value}`)
  }
  return { ...configured, ...fixed }
}
