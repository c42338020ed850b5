// Turns the body of POST /containers/create into the definition of a container.
import { isAbsolute, posix } from 'node:path'
import * as v from 'valibot'
import { ConfigError } from '../../src/base/errors.ts'
import { BRIDGE, type ContainerOptions, type HealthCheck } from '../engine/container.ts'
import { ContainerFiles, type FileSource } from '../model/container-files.ts'
import { plainSpec } from '../model/container-spec.ts'
import type { PortRange } from '../model/ports.ts'
import { ENDPOINT, FLAG, LABELS, TEXT, TEXTS, variablesOf } from './requests.ts'

const NUMBER = v.nullish(v.number(), 0)
const WORDS = v.nullish(
  v.union([
    v.array(v.string()),
    v.pipe(
      v.string(),
      v.transform((text) => [text]),
    ),
  ]),
  [],
)
const NANOSECONDS_PER_MS = 1e6
const DEFAULT_HEALTH_MS = 30_000
const DEFAULT_RETRIES = 3
const LARGEST_PORT = 65_535
const NAME = /^[a-zA-Z0-9][\w.-]+$/
/** A Windows path has a colon of its own. */
const BIND = /^((?:[a-z]:)?[^:]+):([^:]+)(?::.*)?$/i
/** The values that Docker clients send for a field that is not set. */
const UNSET: ReadonlySet<unknown> = new Set([
  undefined,
  null,
  false,
  0,
  -1,
  '',
  'no',
  'default',
  'root',
  'root:root',
])
/** These fields have no effect that a test can observe. */
const WITHOUT_EFFECT =
  /^(name|Attach\w+|\w*Stdin\w*|ConsoleSize|LogConfig|authConfig|platform|Stop\w+|Volumes|Tmpfs)$/

const HOST_CONFIG = v.looseObject({
  Binds: TEXTS,
  Mounts: v.nullish(v.array(v.object({ Type: TEXT, Source: TEXT, Target: v.string() })), []),
  PortBindings: v.nullish(
    v.record(v.string(), v.nullish(v.array(v.object({ HostPort: TEXT })), [])),
    {},
  ),
  PublishAllPorts: FLAG,
  NetworkMode: TEXT,
  ExtraHosts: TEXTS,
  AutoRemove: FLAG,
})

export const CREATE_REQUEST = v.looseObject({
  Image: v.string(),
  Hostname: TEXT,
  Env: TEXTS,
  Entrypoint: WORDS,
  Cmd: WORDS,
  WorkingDir: TEXT,
  Labels: LABELS,
  Tty: FLAG,
  ExposedPorts: v.nullish(v.record(v.string(), v.unknown()), {}),
  Healthcheck: v.nullish(
    v.object({
      Test: TEXTS,
      Interval: NUMBER,
      Timeout: NUMBER,
      StartPeriod: NUMBER,
      Retries: NUMBER,
    }),
    {},
  ),
  HostConfig: v.nullish(HOST_CONFIG, {}),
  NetworkingConfig: v.nullish(
    v.object({ EndpointsConfig: v.nullish(v.record(v.string(), ENDPOINT), {}) }),
    {},
  ),
})

export type CreateRequest = v.InferOutput<typeof CREATE_REQUEST>

/** `networkOf` returns the name of a network for its name or ID. Throws `KafketteError`. */
export function containerOptionsOf(
  request: CreateRequest,
  name: string,
  networkOf: (reference: string) => string,
): ContainerOptions {
  const { HostConfig: host, Entrypoint: entrypoint, Cmd: command } = request
  if (name !== '' && !NAME.test(name)) throw new ConfigError(`Invalid container name "${name}"`)

  const endpoints = Object.entries(request.NetworkingConfig.EndpointsConfig)
  const references = [host.NetworkMode, ...endpoints.map(([reference]) => reference)]
  const named = references.filter((each) => each !== '' && each !== 'default').map(networkOf)
  const usesHostNetwork = named.includes('host')
  const startup = { entrypoint: entrypoint.length > 0 ? entrypoint.filter(Boolean) : null, command }
  const [form, ...test] = request.Healthcheck.Test
  const healthCheck = form === 'CMD-SHELL' ? ['sh', '-c', ...test] : test

  return {
    spec: plainSpec({
      ...startup,
      name,
      image: request.Image,
      environment: variablesOf(request.Env),
      healthCheck,
      ports: usesHostNetwork ? [] : portsOf(request),
      usesHostNetwork,
      hostname: request.Hostname,
      names: endpoints.flatMap(([, { Aliases }]) => Aliases),
      extraHosts: variablesOf(host.ExtraHosts.map((entry) => entry.replace(/[:=]/, '='))),
      files: new ContainerFiles(new Map(mountsOf(request)), request.WorkingDir),
    }),
    networks: named.length > 0 ? named : [BRIDGE],
    labels: request.Labels,
    hasTerminal: request.Tty,
    removesOnExit: host.AutoRemove,
    health: healthCheck.length > 0 ? healthOf(request) : undefined,
  }
}

/** Warns about the requested features that the container will not have. */
export function warningsOf(request: CreateRequest): string[] {
  const ignored = [
    ...unreadFields(request, CREATE_REQUEST.entries),
    ...unreadFields(request.HostConfig, HOST_CONFIG.entries),
  ]
  const volumes = mountsOf(request).flatMap(([target, { path }]) =>
    path === undefined ? target : [],
  )

  return [
    ...(ignored.length > 0
      ? [`ignoring ${ignored.join(', ')}: there is no container runtime`]
      : []),
    ...volumes.map(
      (target) => `the volume at ${target} is empty, and keeps nothing for another container`,
    ),
  ]
}

function unreadFields(given: object, known: object): string[] {
  return Object.entries(given)
    .filter(([name, value]) => !(name in known) && !WITHOUT_EFFECT.test(name) && isSet(value))
    .map(([name]) => name)
}

function isSet(value: unknown, depth = 0): boolean {
  if (typeof value !== 'object' || value === null) return !UNSET.has(value)
  return depth > 3 || Object.values(value).some((each) => isSet(each, depth + 1))
}

function portsOf({ ExposedPorts: exposed, HostConfig: host }: CreateRequest): PortRange[] {
  const all = host.PublishAllPorts ? Object.keys(exposed).map((key) => [key, []] as const) : []
  const bindings = new Map<string, readonly { HostPort: string }[]>([
    ...all,
    ...Object.entries(host.PortBindings),
  ])

  return [...bindings].flatMap(([key, wanted]) => {
    const [target = '', protocol = 'tcp'] = key.split('/')
    if (protocol.toLowerCase() !== 'tcp') return []

    const hostPorts = new Set(wanted.map(({ HostPort }) => parsePort(HostPort || '0') || null))
    return [...(hostPorts.size > 0 ? hostPorts : [null])].map((published) => ({
      target: parsePort(target),
      published,
      count: 1,
      hostIp: null,
    }))
  })
}

function parsePort(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= LARGEST_PORT) return Number(text)
  throw new ConfigError(`Expected a port from 0 to ${LARGEST_PORT}, found "${text}"`)
}

/** As in a Compose file, a bind mount is read and never written, and a volume has no content. */
function mountsOf({ HostConfig: host }: CreateRequest): (readonly [string, FileSource])[] {
  const binds = host.Binds.map((bind) => {
    const [, source = '', target = bind] = BIND.exec(bind) ?? []
    return { Type: isAbsolute(source) ? 'bind' : 'volume', Source: source, Target: target }
  })

  return [...binds, ...host.Mounts]
    .filter(({ Type }) => Type !== 'tmpfs')
    .map(({ Type, Source, Target }) => [
      posix.resolve('/', Target),
      Type === 'bind' ? { path: Source } : {},
    ])
}

function healthOf({ Healthcheck: given }: CreateRequest): HealthCheck {
  const msOf = (nanoseconds: number): number =>
    Math.min(Math.max(0, Math.ceil(nanoseconds / NANOSECONDS_PER_MS)), 2 ** 31 - 1)
  return {
    intervalMs: msOf(given.Interval) || DEFAULT_HEALTH_MS,
    timeoutMs: msOf(given.Timeout) || DEFAULT_HEALTH_MS,
    startPeriodMs: msOf(given.StartPeriod),
    retries: given.Retries || DEFAULT_RETRIES,
  }
}
