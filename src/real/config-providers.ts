import { existsSync, readdirSync, statSync } from 'node:fs'
import { isAbsolute, join, normalize, sep } from 'node:path'
import {
  checkUnresolved,
  declaredProviders,
  substitute,
  type DeclaredProvider,
} from '../base/config-references.ts'
import { invalidValue } from '../base/config-value.ts'
import { ConfigError, messageOf } from '../base/errors.ts'
import { JavaPattern } from '../base/patterns/java-pattern.ts'
import { catchPatternError, PatternError } from '../base/patterns/pattern-error.ts'
import { readLimitedText } from './input-file.ts'
import { readPropertiesFile } from './properties-file.ts'

type Properties = Readonly<Record<string, string>>

/** Returns the values at `path`. It may omit those that are not in `keys`, unless that is null. */
type ReadValues = (path: string, keys: readonly string[] | null) => Properties

/** The files and variables that the providers read. */
export interface ProviderSources {
  readonly env: Readonly<Record<string, string | undefined>>
  readonly exists: (path: string) => boolean
  readonly readProperties: ReadValues
  readonly readDirectory: ReadValues
}

/** One of Kafka's built-in config providers. */
export interface BuiltinProvider {
  readonly className: string
  /** The name of its only parameter. */
  readonly parameter: 'allowed.paths' | 'allowlist.pattern'
  /** Throws `ConfigError` for an invalid parameter value. */
  readonly create: (parameter: string | undefined, sources?: ProviderSources) => ReadValues
}

export interface ResolvedSettings {
  readonly properties: Properties
  readonly warnings: readonly string[]
}

const PACKAGE = 'org.apache.kafka.common.config.provider'

export const LOCAL_SOURCES: ProviderSources = {
  get env() {
    return process.env
  },
  exists: existsSync,
  readProperties: readPropertiesFile,
  readDirectory: readFiles,
}

export const BUILTIN_PROVIDERS: readonly BuiltinProvider[] = [
  // `${file:/run/secrets.properties:password}`
  {
    className: `${PACKAGE}.FileConfigProvider`,
    parameter: 'allowed.paths',
    create: (allowed, sources = LOCAL_SOURCES) =>
      restrictPaths(allowed, sources, sources.readProperties),
  },
  // `${directory:/run/secrets:password}`
  {
    className: `${PACKAGE}.DirectoryConfigProvider`,
    parameter: 'allowed.paths',
    create: (allowed, sources = LOCAL_SOURCES) =>
      restrictPaths(allowed, sources, sources.readDirectory),
  },
  // `${env:PASSWORD}`
  {
    className: `${PACKAGE}.EnvVarConfigProvider`,
    parameter: 'allowlist.pattern',
    create: variableReader,
  },
]

/**
 * Resolves references with the built-in providers that `config.providers` lists (KIP-421). Throws
 * `ConfigError` if a provider fails, or if a security setting keeps a reference.
 */
export function resolveSettings(
  properties: Properties,
  sources: ProviderSources = LOCAL_SOURCES,
): ResolvedSettings {
  const warnings: string[] = []
  const readers = new Map(
    declaredProviders(properties).map((each) => [each.name, createReader(each, sources, warnings)]),
  )
  const result = substitute(properties, ({ provider, path, key }, setting) =>
    withSettingName(setting, () => readers.get(provider)?.(path, [key])),
  )
  return { properties: result.properties, warnings: [...warnings, ...checkUnresolved(result)] }
}

function createReader(
  declared: DeclaredProvider,
  sources: ProviderSources,
  warnings: string[],
): ReadValues | null {
  const { name, classSetting, className, parameters } = declared
  const provider = BUILTIN_PROVIDERS.find((each) => `.${each.className}`.endsWith(`.${className}`))
  if (provider === undefined) {
    const classes = 'FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider'
    warnings.push(`config provider "${name}" is ignored: ${classSetting} must be ${classes}`)
    return null
  }
  const prefix = `config.providers.${name}.param.`
  const unknown = Object.keys(parameters).find((each) => each !== provider.parameter)
  if (unknown !== undefined) {
    warnings.push(`unknown setting "${prefix}${unknown}" (did you mean "${provider.parameter}"?)`)
  }
  return withSettingName(`${prefix}${provider.parameter}`, () =>
    provider.create(parameters[provider.parameter], sources),
  )
}

function withSettingName<T>(setting: string, action: () => T): T {
  try {
    return action()
  } catch (error) {
    throw new ConfigError(`${setting}: ${messageOf(error)}`)
  }
}

/** Without `allowed.paths`, every path is allowed. */
function restrictPaths(
  allowedPaths: string | undefined,
  { exists }: ProviderSources,
  read: ReadValues,
): ReadValues {
  const entries = (allowedPaths ?? '').split(',').map((path) => path.trim())
  const roots = entries.filter((path) => path !== '')
  for (const root of roots) {
    if (!isAbsolute(root)) throw new ConfigError(`Path ${root} is not absolute`)
    if (!exists(root)) throw new ConfigError(`Path ${root} does not exist`)
  }
  return (path, keys) => {
    const isInside = (root: string): boolean =>
      join(normalize(path), sep).startsWith(join(root, sep))
    return path !== '' && (roots.length === 0 || roots.some(isInside)) ? read(path, keys) : {}
  }
}

function readFiles(directory: string, keys: readonly string[] | null): Properties {
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory()) return {}
  const names = readdirSync(directory).filter((name) => keys?.includes(name) ?? true)
  const files = names.filter((name) => statSync(join(directory, name)).isFile())
  return Object.fromEntries(files.map((name) => [name, readLimitedText(join(directory, name))]))
}

function variableReader(allowlist: string | undefined, sources = LOCAL_SOURCES): ReadValues {
  const source = allowlist?.trim() ?? '.*'
  const pattern = catchPatternError(() => new JavaPattern(source))
  if (pattern instanceof PatternError) {
    throw new ConfigError(
      invalidValue('allowlist.pattern', source, `Invalid regex: ${pattern.message}`),
    )
  }
  return (path) => {
    if (path !== '') {
      throw new ConfigError(
        `Path is not supported for EnvVarConfigProvider, invalid value '${path}'`,
      )
    }
    const allowed = Object.entries(sources.env).filter(([name]) => pattern.test(name))
    return Object.fromEntries(allowed.map(([name, text]) => [name, text ?? '']))
  }
}
