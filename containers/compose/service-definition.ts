// Brings the attributes that Kafkette uses into one syntax, so that they can be merged by key.
import { homedir } from 'node:os'
import { posix, resolve } from 'node:path'
import { didYouMean } from '../../src/base/nearest-name.ts'
import type { ComposeField } from './field.ts'
import { Replacement } from './merge.ts'
import type { FileSource } from '../model/container-files.ts'
import type { PortRange } from '../model/ports.ts'

/** A service after merging. Host paths are absolute. */
export interface ServiceDefinition {
  readonly image?: string
  readonly build?: BuildDefinition
  /** Null takes the value from the project's variables. */
  readonly environment?: Readonly<Record<string, string | null>>
  readonly env_file?: readonly { path: string; isRequired: boolean; isRaw: boolean }[]
  readonly command?: readonly string[]
  readonly entrypoint?: readonly string[]
  readonly post_start?: readonly (readonly string[])[]
  readonly healthcheck?: { readonly test?: readonly string[] }
  readonly working_dir?: string
  readonly ports?: readonly PortRange[]
  /** By container path. */
  readonly volumes?: Readonly<Record<string, FileSource>>
  /** Top-level names by container path. */
  readonly configs?: Readonly<Record<string, string>>
  readonly secrets?: Readonly<Record<string, string>>
  readonly volumes_from?: readonly string[]
  readonly hostname?: string
  readonly domainname?: string
  readonly container_name?: string
  readonly network_mode?: string
  /** The aliases and fixed addresses in each network. */
  readonly networks?: Readonly<Record<string, readonly string[]>>
  readonly links?: readonly string[]
  readonly extra_hosts?: Readonly<Record<string, string | null>>
  readonly depends_on?: Readonly<Record<string, { readonly condition?: string }>>
  readonly restart?: string
  readonly profiles?: readonly string[]
  readonly scale?: string
  readonly deploy?: { readonly replicas?: string }
}

export interface BuildDefinition {
  readonly context?: string
  readonly dockerfile?: string
  readonly dockerfile_inline?: string
  readonly target?: string
  readonly args?: Readonly<Record<string, string | null>>
}

type Converter = (field: ComposeField, directory: string) => unknown
type Converters = Readonly<Record<string, Converter>>

const text = (field: ComposeField): string => field.text()
const texts = (field: ComposeField): string[] => field.items().map(text)

const BUILD: Converters = {
  context: (field, directory) => hostPath(field.text(), directory),
  dockerfile: text,
  dockerfile_inline: text,
  target: text,
  args: (field) => assignments(field, /=/),
}

const SERVICE: Readonly<Record<keyof ServiceDefinition, Converter>> = {
  image: text,
  build: (field, directory) =>
    field.isMapping
      ? convertAll(field, BUILD, directory)
      : { context: hostPath(field.text(), directory) },
  environment: (field) => assignments(field, /=/),
  env_file: (field, directory) =>
    field.items().map((item) => ({
      path: hostPath((item.isMapping ? item.get('path') : item).text(), directory),
      isRequired: !item.isMapping || item.get('required').optionalText() !== 'false',
      isRaw: item.isMapping && item.get('format').optionalText() === 'raw',
    })),
  command: commandWords,
  entrypoint: commandWords,
  post_start: (field) => field.items().map((hook) => commandWords(hook.get('command'))),
  healthcheck: (field, directory) => convertAll(field, { test: healthCommand }, directory),
  working_dir: text,
  ports: (field) => field.items().flatMap(parsePorts),
  volumes: (field, directory) =>
    Object.fromEntries(field.items().map((item) => parseVolume(item, directory))),
  configs: (field) => fileReferences(field, '/'),
  secrets: (field) => fileReferences(field, '/run/secrets'),
  volumes_from: texts,
  hostname: text,
  domainname: text,
  container_name: text,
  network_mode: text,
  networks: (field) =>
    byName(field, (network) =>
      ['aliases', 'ipv4_address'].flatMap((key) => texts(network.get(key))),
    ),
  links: texts,
  extra_hosts: (field) =>
    field.isMapping ? byName(field, (value) => texts(value)[0]) : assignments(field, /[=:]/),
  depends_on: (field, directory) =>
    field.isMapping
      ? byName(field, (each) =>
          each.isMapping ? convertAll(each, { condition: text }, directory) : {},
        )
      : Object.fromEntries(texts(field).map((name) => [name, {}])),
  restart: (field) => String(field.value),
  profiles: texts,
  scale: text,
  deploy: (field, directory) => convertAll(field, { replicas: text }, directory),
}

const LARGEST_PORT = 65_535
/** `[[HOST_IP:]PUBLISHED:]TARGET[/PROTOCOL]`, where an IPv6 address may be in brackets. */
const SHORT_SYNTAX = /^(?:(?:\[?([\da-f.:]*)\]?:)?([\d-]*):)?([\d-]+)(?:\/(tcp|udp|sctp))?$/i

/** Returns a `ServiceDefinition` that may still contain replacements. */
export function normalizeService(service: ComposeField, directory: string): unknown {
  for (const [key, field] of service.entries()) {
    // A misspelled or wrongly indented attribute would otherwise be dropped silently.
    if (Object.hasOwn(SERVICE, key) || key.startsWith('x-') || OTHER_ATTRIBUTES.test(key)) continue
    throw field.error(`unknown attribute${didYouMean(key, Object.keys(SERVICE))}`)
  }
  return convertAll(service, SERVICE, directory)
}

/** The attributes of the Compose specification that matter only to a container engine. */
const OTHER_ATTRIBUTES = new RegExp(
  `^(${[
    '(blkio|cap|cgroup|cpu|device|dns|label|log|mem|oom|pid|post|pre|pull|stop|storage).*',
    'annotations|attach|credential_spec|develop|dockerfile|expose|extends|external_links|gpus',
    'group_add|init|ipc|isolation|mac_address|models|net|platform|privileged|provider',
    'read_only|runtime|security_opt|shm_size|stdin_open|sysctls|tmpfs|tty|ulimits',
    'use_api_socket|user|userns_mode|uts|volume_driver',
  ].join('|')})$`,
)

export function hostPath(path: string, directory: string): string {
  return resolve(directory, path.replace(/^~(?=$|[/\\])/, homedir))
}

function convertAll(mapping: ComposeField, converters: Converters, directory: string): unknown {
  return Object.fromEntries(
    Object.entries(converters)
      .filter(([key]) => !mapping.get(key).isAbsent)
      .map(([key, convert]) => [key, mapping.get(key).convert((each) => convert(each, directory))]),
  )
}

/** Accepts a mapping, or a list of `NAME=value` and `NAME`. */
function assignments(field: ComposeField, separator: RegExp): unknown {
  if (field.isMapping) return byName(field, (value) => value.optionalText() ?? null)
  if (!Array.isArray(field.value)) throw field.error('expected a mapping or a list')
  return Object.fromEntries(
    texts(field).map((item) => {
      const at = item.search(separator)
      return at < 0 ? [item, null] : [item.slice(0, at), item.slice(at + 1)]
    }),
  )
}

/** Accepts a mapping, or a list of names. */
function byName(field: ComposeField, convert: (value: ComposeField) => unknown): unknown {
  return Object.fromEntries(
    field.isMapping
      ? field.entries().map(([name, value]) => [name, value.convert(convert)])
      : texts(field).map((name) => [name, []]),
  )
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t' }

/**
 * Compose splits a string at spaces outside quotes, and drops everything from the first shell
 * operator. Commands are never merged.
 */
function commandWords(field: ComposeField): Replacement {
  if (Array.isArray(field.value)) return new Replacement(texts(field))
  const words: string[] = []
  let word: string | null = null
  let quote = ''
  let isEscaped = false
  for (const character of field.text()) {
    if (isEscaped) [word, isEscaped] = [(word ?? '') + (ESCAPES[character] ?? character), false]
    else if (character === '\\' && quote !== "'") isEscaped = true
    else if (character === quote) quote = ''
    else if (quote === '' && /["']/.test(character)) [word, quote] = [word ?? '', character]
    else if (quote === '' && /[;&|<>]/.test(character)) break
    else if (quote !== '' || !/\s/.test(character)) word = (word ?? '') + character
    else if (word !== null) {
      words.push(word)
      word = null
    }
  }
  if (quote !== '') throw field.error('a quote is never closed')
  return new Replacement(word === null ? words : [...words, word])
}

function healthCommand(field: ComposeField): Replacement {
  const [kind, ...words] = Array.isArray(field.value) ? texts(field) : ['CMD-SHELL', field.text()]
  return new Replacement(kind === 'CMD-SHELL' ? ['sh', '-c', words.join(' ')] : words)
}

/** A later file replaces the mount at a path. */
function parseVolume(item: ComposeField, directory: string): [string, Replacement] {
  const mount = (
    target: string,
    source: string | undefined,
    isBind: boolean,
  ): [string, Replacement] => {
    const found: FileSource = isBind
      ? { path: hostPath(source ?? '', directory) }
      : { volume: source }
    return [posix.resolve('/', target), new Replacement(found)]
  }

  if (item.isMapping) {
    const isBind = item.get('type').optionalText() === 'bind'
    const source = isBind ? item.get('source').text() : item.get('source').optionalText()
    return mount(item.get('target').text(), source, isBind)
  }
  // The colon of a Windows drive does not separate the parts.
  const drive = /^[a-z]:(?=[/\\][^:]*:[/\\])/i.exec(item.text())?.[0] ?? ''
  const [rest = '', target] = item.text().slice(drive.length).split(':')
  const source = drive + rest
  if (target === undefined) return mount(source, undefined, false)
  return mount(target, source, /^([./~\\]|[a-z]:)/i.test(source))
}

function fileReferences(field: ComposeField, directory: string): unknown {
  return Object.fromEntries(
    field.items().map((item) => {
      const source = (item.isMapping ? item.get('source') : item).text()
      const target = item.isMapping ? item.get('target').optionalText() : undefined
      return [posix.resolve(directory, target ?? source), source]
    }),
  )
}

/** Parses an item of `ports`. Returns nothing for a protocol other than TCP. */
function parsePorts(field: ComposeField): PortRange[] {
  const parts = field.isMapping
    ? ['host_ip', 'published', 'target', 'protocol'].map((key) => field.get(key).optionalText())
    : SHORT_SYNTAX.exec(field.text().trim())?.slice(1)
  const invalid = (): Error =>
    field.error('expected a port mapping such as "9092:9092", with ports from 1 to 65535')
  const [hostIp = '', published = '', target = '', protocol = 'tcp'] = parts ?? []
  const parseRange = (text: string): { first: number; count: number } => {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? []
    const count = Number(last) - Number(first) + 1
    if (!(count > 0 && Number(last) <= LARGEST_PORT)) throw invalid()
    return { first: Number(first), count }
  }
  const { first, count } = parseRange(target)
  const host = published === '' ? { first: 0, count } : parseRange(published)
  if (first === 0) throw invalid()
  // One container port may have a range of host ports to choose from.
  if (count > 1 && count !== host.count) throw field.error('the port ranges differ in length')
  if (protocol.toLowerCase() !== 'tcp') return []
  return [{ target: first, published: host.first || null, count, hostIp: hostIp || null }]
}
