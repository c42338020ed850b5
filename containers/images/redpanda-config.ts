// Collects Redpanda's configuration from its files, variables and `redpanda start` flags.
import { ConfigError } from '../../src/base/errors.ts'
import { isObject } from '../../src/base/is-object.ts'
import { expandVariables } from './command.ts'
import type { Draft } from './draft.ts'
import { splitList } from './variables.ts'

/** An entry of a list such as `kafka_api`. */
export type RedpandaEndpoint = Readonly<Record<string, unknown>>

const NODE_FILE = '/etc/redpanda/redpanda.yaml'
const CLUSTER_FILE = '/etc/redpanda/.bootstrap.yaml'
/** The flags that set a list of addresses, with their variables and properties. */
const ADDRESS_FLAGS: ReadonlyMap<string, readonly [variable: string, property: string]> = new Map([
  ['kafka-addr', ['REDPANDA_KAFKA_ADDRESS', 'redpanda.kafka_api']],
  ['advertise-kafka-addr', ['REDPANDA_ADVERTISE_KAFKA_ADDRESS', 'redpanda.advertised_kafka_api']],
  [
    'schema-registry-addr',
    ['REDPANDA_SCHEMA_REGISTRY_ADDRESS', 'schema_registry.schema_registry_api'],
  ],
  ['rpc-addr', ['REDPANDA_RPC_ADDRESS', 'redpanda.rpc_server']],
  ['advertise-rpc-addr', ['REDPANDA_ADVERTISE_RPC_ADDRESS', 'redpanda.advertised_rpc_api']],
  ['seeds', ['REDPANDA_SEEDS', 'redpanda.seed_servers']],
  ['pandaproxy-addr', ['REDPANDA_PANDAPROXY_ADDRESS', 'pandaproxy.pandaproxy_api']],
  [
    'advertise-pandaproxy-addr',
    ['REDPANDA_ADVERTISE_PANDAPROXY_ADDRESS', 'pandaproxy.advertised_pandaproxy_api'],
  ],
])
const ADDRESS = /^(?:([\w-]+):\/\/)?(\[[^\]]*\]|[^:|/]*)(?::(\d+))?(?:\|(\w+))?$/
/** `rpk cluster config set` and `rpk redpanda config set` in a script. */
const CONFIG_SET = /\brpk +(?:cluster +|redpanda +)?config +set +["']?([\w.]+)/g

/** The properties by `section.name`, as `--set` writes them. Reading a property removes it. */
export class RedpandaConfig {
  readonly values = new Map<string, unknown>()
  readonly hasFile: boolean

  /** Throws `ConfigError`. */
  constructor(draft: Draft) {
    const flags = parseFlags(draft)
    const path = flags.findLast(([name]) => name === 'config')?.[1] ?? NODE_FILE
    this.hasFile = this.#readFile(draft, path, (name) => name)
    this.#readFile(draft, CLUSTER_FILE, (name) => `redpanda.${name}`)
    for (const [, text] of flags.filter(([name]) => name === 'set')) this.#set(text)
    for (const [flag, [variable, property]] of ADDRESS_FLAGS) {
      const given = flags.filter(([name]) => name === flag).map(([, value]) => value)
      const addresses = splitList(given.join(',') || draft.variable(variable))
      const endpoints = addresses.map((address) => parseAddress(flag, address))
      if (endpoints.length > 0) this.values.set(property, endpoints)
    }
    const ignored = new Set<string>()
    for (const [name, value] of flags) {
      if (name === 'node-id') this.values.set('redpanda.node_id', value)
      else if (name === 'mode')
        this.values.set('redpanda.developer_mode', value === 'dev-container')
      else if (!ADDRESS_FLAGS.has(name) && name !== 'set' && name !== 'config') ignored.add(name)
    }
    draft.ignore(
      [...ignored].map((name) => `--${name}`),
      "they tune Redpanda's process",
    )
  }

  take(name: string): unknown {
    const value = this.values.get(name)
    this.values.delete(name)
    return value ?? undefined
  }

  takeFlag(name: string): boolean | undefined {
    const value = this.take(name)
    if (value === undefined) return undefined
    if (/^(true|false)$/i.test(textOf(value))) return isTrue(value)
    throw new ConfigError(`${name} must be true or false`)
  }

  takeList(name: string): readonly string[] {
    return splitList(textOf(this.take(name)).replaceAll(/[[\]"']/g, ''))
  }

  /** Redpanda accepts one entry in place of a list. */
  takeEndpoints(name: string): readonly RedpandaEndpoint[] {
    const entries = [this.take(name) ?? []].flat()
    if (entries.every(isObject)) return entries
    throw new ConfigError(`${name} must be a list of mappings`)
  }

  #readFile(draft: Draft, path: string, nameOf: (key: string) => string): boolean {
    const content = draft.service.readYaml(path)
    if (content === null) return false
    if (!isObject(content)) throw new ConfigError(`${path} must contain a mapping`)
    draft.inform(`reading ${path}`)
    for (const [key, value] of Object.entries(content)) this.#add(nameOf(key), value)
    return true
  }

  #add(name: string, value: unknown): void {
    if (name.includes('.') || !isObject(value)) this.values.set(name, value)
    else for (const [key, each] of Object.entries(value)) this.values.set(`${name}.${key}`, each)
    // An empty section turns its service on.
    if (name === 'schema_registry') this.values.set(name, true)
  }

  #set(text: string): void {
    const [, name, given = ''] = /^([\w.[\]]+)=(.*)$/s.exec(text) ?? []
    if (name === undefined) throw new ConfigError('--set: expected name=value')
    const value = parseValue(given)
    const [, list, index = '0', field] = /^(\w+\.\w+)(?:\[(\d{1,2})\])?\.(\w+)$/.exec(name) ?? []
    if (list === undefined || field === undefined) return this.#add(name, value)
    const entries = [...this.takeEndpoints(list)]
    const at = Math.min(Number(index), entries.length)
    entries[at] = { ...entries[at], [field]: value }
    this.values.set(list, entries)
  }
}

export function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join(',')
  if (typeof value === 'string') return value.trim()
  return value === undefined || value === null ? '' : JSON.stringify(value)
}

export function isTrue(value: unknown): boolean {
  return textOf(value).toLowerCase() === 'true'
}

/** The properties that the command would set with rpk, which is not executed. */
export function scriptedProperties(draft: Draft): readonly string[] {
  return [...draft.commandText.matchAll(CONFIG_SET)].map(([, name = '']) => name)
}

/** The words after `start` are split again, as the image's rpk wrapper does for `--smp 1`. */
function parseFlags(draft: Draft): readonly (readonly [name: string, value: string])[] {
  const text = draft.commandText
  const isScript = draft.service.command.some((word) => /^-\w*c$|\.sh$/.test(word))
  const [, rest = ''] = /(?:\bredpanda\s+start|^start)\b(.*)/s.exec(text) ?? []
  // In a script, only a line that starts with a flag continues the command.
  const line = isScript ? expandVariables(draft, rest.replace(/(;|&|\n(?!\s*-)).*/s, '')) : rest
  const flags = line.split(/\s(?=["']?(?:--[a-z]|-s\s))/).slice(1)
  return flags.map((flag) => {
    const [, name = '', value = ''] = /^-+([\w-]+)=?(.*)$/s.exec(unquote(flag)) ?? []
    return [name === 's' ? 'seeds' : name, unquote(value)]
  })
}

function unquote(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/s, '$2')
}

function parseValue(text: string): unknown {
  try {
    return JSON.parse(unquote(text))
  } catch {
    return unquote(text)
  }
}

function parseAddress(flag: string, text: string): RedpandaEndpoint {
  const [, name, address, port, method] = ADDRESS.exec(text) ?? []
  if (address === undefined) {
    throw new ConfigError(`--${flag} has "${text}"; expected [name://]host:port`)
  }
  return { name, address, port, authentication_method: method }
}
