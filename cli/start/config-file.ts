import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { JavaWorkerOptions, PolicyOptions, StartClusterOptions } from '../../fixture/index.ts'
import { checkPolicy, OPTION_TYPES } from '../../fixture/internal.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { checkOptionNames } from '../../src/base/option-checks.ts'
import { tagOf } from '../../src/base/tag-of.ts'
import { optionName } from '../../fixture/base/caller-names.ts'
import { callerLanguage } from '../../fixture/base/caller-language.ts'
import { printWarning } from '../print-problem.ts'

const MODULE = /\.[cm]?[jt]s$/

/**
 * Reads the options of `startCluster` from JSON, YAML or the default export of a module. A relative
 * `dataDir` starts at the file's directory. Throws `ConfigError`.
 */
export async function readConfigFile(path: string): Promise<StartClusterOptions> {
  const content = MODULE.test(path) ? await importDefault(path) : await readData(path)
  // The user of a language package has never seen its temporary file.
  const isUsersFile = ['shell', 'javascript'].includes(callerLanguage())
  const fail = (problem: string): never => {
    throw new ConfigError(isUsersFile ? `--config ${path}: ${problem}` : problem)
  }
  if (tagOf(content) !== 'Object') fail('expected an object of options, such as { "brokers": 3 }')
  const entries = Object.entries(content as object).filter(([, value]) => value !== undefined)
  const where = isUsersFile ? `in ${path}` : 'of the cluster'
  checkOptionNames(where, content as object, Object.keys(OPTION_TYPES), (name) => optionName(name))
  for (const [name, value] of entries) {
    const types = OPTION_TYPES[name as keyof StartClusterOptions]
    if (types.includes(tagOf(value))) continue
    const hint = typeof value === 'number' && types.includes('String') ? '; put it in quotes' : ''
    const [expected, found] = [types.join(' or '), tagOf(value)].map((text) => text.toLowerCase())
    fail(`"${optionName(name)}" must be of type ${expected}, not ${found}${hint}`)
  }
  const options: StartClusterOptions = Object.fromEntries(entries)
  for (const [name, value] of Object.entries(options.properties ?? {})) {
    if (typeof value === 'object') fail(`"${name}" must be a string, a number or a boolean`)
  }
  if (options.keepAlive === false) printWarning(`"keepAlive" in ${path} has no effect on a command`)
  const { dataDir, connect } = options
  return {
    ...options,
    ...(dataDir && { dataDir: resolve(dirname(path), dataDir) }),
    ...(connect?.java && { connect: { ...connect, java: locate(connect.java, dirname(path)) } }),
  }
}

/** Reads the `policy` option from JSON or YAML. Throws `ConfigError`. */
export async function readPolicyFile(path: string): Promise<PolicyOptions> {
  const content = await readData(path)
  try {
    return checkPolicy(content)
  } catch (error) {
    throw new ConfigError(`--policy ${path}: ${messageOf(error)}`)
  }
}

/**
 * The working directory comes first, because the language packages write their options to a
 * temporary file. An invalid value stays unchanged, for `startCluster` to reject.
 */
function locate(java: JavaWorkerOptions, directory: string): JavaWorkerOptions {
  const find = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(find)
    if (typeof value !== 'string' || value === '' || existsSync(value)) return value
    return existsSync(resolve(directory, value)) ? resolve(directory, value) : value
  }
  if (tagOf(java) !== 'Object') return java
  const found = { pluginPath: find(java.pluginPath), kafkaHome: find(java.kafkaHome) }
  return { ...java, ...found } as JavaWorkerOptions
}

async function readData(path: string): Promise<unknown> {
  return (await import('../../src/real/yaml-file.ts')).readYamlFile(path)
}

async function importDefault(path: string): Promise<unknown> {
  try {
    const module = (await import(pathToFileURL(path).href)) as { readonly default?: unknown }
    return module.default
  } catch (error) {
    throw new ConfigError(`cannot load --config ${path}: ${messageOf(error)}`)
  }
}
