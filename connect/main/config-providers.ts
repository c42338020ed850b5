import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { isAbsolute, join, normalize, sep } from 'node:path'
import { ConfigDef } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import type { ConfigProviderPlugin, ProvidedConfig, Properties } from '../api/plugin-types.ts'
import { regexProblem } from '../api/regex-problem.ts'
import { CONNECT_VERSION, setting } from '../api/plugin-definition.ts'
import { readPropertiesFile } from '../../src/real/properties-file.ts'

const PACKAGE = 'org.apache.kafka.common.config.provider'
const ALLOWED_PATHS = 'allowed.paths'
const ALLOWLIST_PATTERN = 'allowlist.pattern'
const PATHS_CONFIG = new ConfigDef([setting(ALLOWED_PATHS, 'list', null, 'high')])

/** Reads keys from a Java properties file: `${file:/run/secrets.properties:password}`. */
const fileConfigProviderPlugin: ConfigProviderPlugin = {
  kind: 'config-provider',
  className: `${PACKAGE}.FileConfigProvider`,
  version: CONNECT_VERSION,
  config: PATHS_CONFIG,
  create: (properties) => {
    const allowed = new AllowedPaths(properties)
    return {
      get: (path, keys) => {
        if (path === '' || !allowed.has(path)) return provided({}, keys)
        return provided(readPropertiesFile(path), keys)
      },
    }
  },
}

/** Reads the files in a directory, keyed by name: `${directory:/run/secrets:password}`. */
const directoryConfigProviderPlugin: ConfigProviderPlugin = {
  kind: 'config-provider',
  className: `${PACKAGE}.DirectoryConfigProvider`,
  version: CONNECT_VERSION,
  config: PATHS_CONFIG,
  create: (properties) => {
    const allowed = new AllowedPaths(properties)
    return {
      get: (path, keys) => {
        if (path === '' || !allowed.has(path)) return provided({}, keys)
        return provided(filesOf(path, keys), null)
      },
    }
  },
}

/** Reads environment variables: `${env:PASSWORD}`. */
const envConfigProviderPlugin: ConfigProviderPlugin = {
  kind: 'config-provider',
  className: `${PACKAGE}.EnvVarConfigProvider`,
  version: CONNECT_VERSION,
  config: new ConfigDef([setting(ALLOWLIST_PATTERN, 'string', '.*', 'low')]),
  create: (properties) => {
    const source = properties[ALLOWLIST_PATTERN]?.trim() ?? '.*'
    const problem = regexProblem(ALLOWLIST_PATTERN, source)
    if (problem !== null) throw new ConfigError(problem)
    const pattern = new JavaPattern(source)
    return {
      get: (path, keys) => {
        if (path !== '') {
          throw new ConfigError(
            `Path is not supported for EnvVarConfigProvider, invalid value '${path}'`,
          )
        }
        const allowed = Object.entries(process.env).filter(([name]) => pattern.test(name))
        return provided(Object.fromEntries(allowed.map(([name, text]) => [name, text ?? ''])), keys)
      },
    }
  },
}

export const configProviderPlugins: readonly ConfigProviderPlugin[] = [
  fileConfigProviderPlugin,
  directoryConfigProviderPlugin,
  envConfigProviderPlugin,
]

/** The paths that a provider may read. Without `allowed.paths`, all paths are allowed. */
class AllowedPaths {
  readonly #paths: readonly string[] | null

  constructor(properties: Properties) {
    const entries = (properties[ALLOWED_PATHS] ?? '').split(',').map((path) => path.trim())
    const paths = entries.filter((path) => path !== '')
    for (const path of paths) {
      if (!isAbsolute(path)) throw new ConfigError(`Path ${path} is not absolute`)
      if (!existsSync(path)) throw new ConfigError(`Path ${path} does not exist`)
    }
    this.#paths = paths.length === 0 ? null : paths.map((path) => normalize(path))
  }

  has(path: string): boolean {
    const wanted = normalize(path)
    const isInside = (allowed: string): boolean =>
      wanted === allowed || wanted.startsWith(allowed.endsWith(sep) ? allowed : `${allowed}${sep}`)
    return this.#paths === null || this.#paths.some(isInside)
  }
}

function filesOf(directory: string, keys: readonly string[] | null): Properties {
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory()) return {}
  const names = readdirSync(directory).filter((name) => keys?.includes(name) ?? true)
  const files = names.filter((name) => statSync(join(directory, name)).isFile())
  return Object.fromEntries(
    files.map((name) => [name, readFileSync(join(directory, name), 'utf8')] as const),
  )
}

function provided(values: Properties, keys: readonly string[] | null): ProvidedConfig {
  const wanted = Object.entries(values).filter(([name]) => keys?.includes(name) ?? true)
  return { values: Object.fromEntries(wanted), ttlMs: null }
}
