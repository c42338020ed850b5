// Ensures that no parameter is ignored silently. Each route declares the query parameters and body
// fields that it reads. Any other one that is set gets a warning, unless a table here lists it.
import type { FastifyRequest } from 'fastify'
import * as v from 'valibot'
import { KafketteError } from '../../src/base/errors.ts'
import type { Engine } from '../engine/engine.ts'
import { isTrue, jsonOf } from './requests.ts'

const MAX_DEPTH = 8

/**
 * The parameters that change nothing here, by reason. An entry is the end of a path that starts with
 * the first word of the route, such as `containers.HostConfig.LogConfig`. It may require a value.
 */
export const HARMLESS: Readonly<Record<string, string>> = {
  'No program reads a terminal': 'ConsoleSize detachKeys DetachKeys h w',
  'The attach request selects the streams':
    'AttachStdin AttachStdout AttachStderr OpenStdin StdinOnce',
  'No image is stored, pulled or built':
    'platform X-Registry-Auth authConfig ArgsEscaped OnBuild VolumeOptions.NoCopy containers.size ' +
    'images.all images.filters images.shared-size images.digests images.manifests',
  'Only fromSrc uses it': 'images.repo images.message images.changes',
  'Every process and file belongs to root': 'User=root User=root:root User=0 User=0:0 copyUIDGID',
  'The files of this machine are only read': 'Mounts.ReadOnly Mounts.Consistency BindOptions',
  'The log is kept in memory, without attributes': 'LogConfig details',
  'The health check runs every 100 ms until it passes': 'Healthcheck.StartInterval',
  'A container outside a swarm has no use for it':
    'Attachable networks.verbose networks.scope=local networks.Scope=local',
  'Only a stopped container is disconnected': 'networks.Force',
  'Docker ignores it in a request':
    'ContainerIDFile NetworkID EndpointID EndpointConfig.Gateway EndpointsConfig.Gateway ' +
    'IPAddress IPPrefixLen IPv6Gateway GlobalIPv6Address GlobalIPv6PrefixLen DNSNames ' +
    'CheckDuplicate containers.Container containers.Detach containerId execId networkId ' +
    'exec.hijack exec.stdin',
  'This value is the default':
    'MemorySwap=-1 MemorySwappiness=-1 PidsLimit=-1 Isolation=default ' +
    'networks.Driver=bridge IPAM.Driver=default EnableIPv4=true volumes.Driver=local ' +
    'VolumeDriver=local DriverConfig.Name=local',
}

/** With a warning, these requests would remove the container, or pull instead of importing. */
const REJECTED = new Set(['containers.link', 'images.fromSrc'])

const harmless = Object.values(HARMLESS).flatMap((entries) => entries.split(' '))
const reports = new WeakMap<FastifyRequest, { engine: Engine; warnings: string[] }>()

/** The parts of a Valibot schema that contain other schemas. */
interface Schema {
  readonly type: string
  readonly wrapped?: Schema
  readonly entries?: Readonly<Record<string, Schema>>
  readonly item?: Schema
  readonly value?: Schema
}

interface Declaration {
  readonly query?: readonly string[]
  /** Null if the body is not JSON. */
  readonly body?: Schema | null
}

/** The options of a route that reads these query parameters, and the fields of this schema. */
export function reads(query: readonly string[], body?: Schema | null): { config: Declaration } {
  return { config: { query, ...(body !== undefined && { body }) } }
}

/** Call it before the route's handler. Throws `KafketteError`. */
export function checkParameters(request: FastifyRequest, engine: Engine): void {
  const { url = '', config } = request.routeOptions
  const { query = [], body } = config as Declaration
  const [, resource = ''] = url.split('/')
  reports.set(request, { engine, warnings: [] })

  // Node's client sends each option in both places.
  const inQuery = Object.entries(request.query as object).filter(([, text]) => isTrue(String(text)))
  const given = { ...Object.fromEntries(inQuery), ...(body === null ? {} : jsonOf(request)) }
  const entries = { ...Object.fromEntries(query.map((name) => [name, v.any()])), ...body?.entries }

  const unread = [...new Set(findUnread(given, { type: 'object', entries }, [resource]))]
  const names = (paths: string[]): string =>
    paths.join(', ').replaceAll(/(?<=^| )\w+\.(HostConfig\.)?/g, '')
  const rejected = unread.filter((path) => REJECTED.has(path))
  if (rejected.length > 0)
    throw new KafketteError(
      'UNSUPPORTED',
      `Kafkette does not support "${names(rejected)}" in ${url}`,
    )
  if (unread.length > 0) warn(request, `ignoring ${names(unread)}: there is no container runtime`)
}

/** Prints a warning about the request. */
export function warn(request: FastifyRequest, text: string): void {
  const report = reports.get(request)
  report?.warnings.push(text)
  report?.engine.tell(`${request.method} ${request.routeOptions.url}`, `warning: ${text}`)
}

export function warningsOf(request: FastifyRequest): readonly string[] {
  return reports.get(request)?.warnings ?? []
}

/** The paths of the fields that are set, but are neither in the schema nor harmless. */
function findUnread(value: unknown, schema: Schema, path: readonly string[]): string[] {
  const { entries, item, value: member } = schema.wrapped ?? schema
  const element = item ?? member
  if (typeof value !== 'object' || value === null) return []
  if (element !== undefined)
    return Object.values(value).flatMap((each) => findUnread(each, element, path))
  if (entries === undefined) return []

  return Object.entries(value).flatMap(([name, field]) => {
    const inner = [...path, name]
    const read = Object.hasOwn(entries, name) ? entries[name] : undefined
    if (read !== undefined) return findUnread(field, read, inner)
    return hasEffect(field, inner) ? inner.join('.') : []
  })
}

/** Clients send null, false, 0 or an empty value for a field that is not set. */
function hasEffect(value: unknown, path: readonly string[]): boolean {
  const name = `.${path.join('.')}`
  const forms = typeof value === 'object' ? [name] : [name, `${name}=${value as string}`]
  if (harmless.some((entry) => forms.some((form) => form.endsWith(`.${entry}`)))) return false
  if (typeof value !== 'object' || value === null) return Boolean(value)

  // The key of a map is itself a setting, as in `Tmpfs: { '/run': '' }`.
  return Object.entries(value).some(
    ([key, each]) =>
      path.length > MAX_DEPTH || !/^[A-Z\d]/.test(key) || hasEffect(each, [...path, key]),
  )
}
