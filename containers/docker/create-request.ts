// Turns the body of POST /containers/create into the definition of a container.
import { isAbsolute, posix } from 'node:path'
import * as v from 'valibot'
import { ConfigError } from '../../src/base/errors.ts'
import { BRIDGE, type ContainerOptions, type HealthCheck } from '../engine/container.ts'
import type { Volume } from '../engine/volumes.ts'
import { ContainerFiles, type FileSource } from '../model/container-files.ts'
import { plainSpec } from '../model/container-spec.ts'
import type { PortRange } from '../model/ports.ts'
import { isLocalHost } from '../network/local-hosts.ts'
import { exposedPortsOf } from './image-contents.ts'
import { aliasesOf, ENDPOINT, FLAG, LABELS, linksOf, TEXT, TEXTS, variablesOf } from './requests.ts'
import { isStopSignal } from './signals.ts'
import { volumeDefinition } from './volume-routes.ts'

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
const MOUNT_TYPES = new Set(['bind', 'volume'])
const RESTART_POLICIES = ['', 'no', 'on-failure', 'always', 'unless-stopped'] as const
const NAME = /^[a-zA-Z0-9][\w.-]+$/
/** A Windows path has a colon of its own. */
const BIND = /^((?:[a-z]:)?[^:]+):([^:]+)(?::.*)?$/i

const MOUNT = v.object({
  Type: TEXT,
  Source: TEXT,
  Target: v.string(),
  VolumeOptions: v.nullish(v.object({ Labels: LABELS }), {}),
})
const HOST_CONFIG = v.object({
  Binds: TEXTS,
  Mounts: v.nullish(v.array(MOUNT), []),
  PortBindings: v.nullish(
    v.record(v.string(), v.nullish(v.array(v.object({ HostIp: TEXT, HostPort: TEXT })), [])),
    {},
  ),
  PublishAllPorts: FLAG,
  NetworkMode: TEXT,
  ExtraHosts: TEXTS,
  AutoRemove: FLAG,
  Links: TEXTS,
  RestartPolicy: v.nullish(
    v.object({ Name: v.nullish(v.picklist(RESTART_POLICIES), ''), MaximumRetryCount: NUMBER }),
    {},
  ),
})

export const CREATE_REQUEST = v.object({
  Image: v.string(),
  Hostname: TEXT,
  Env: TEXTS,
  Entrypoint: WORDS,
  Cmd: WORDS,
  WorkingDir: TEXT,
  Labels: LABELS,
  Tty: FLAG,
  StopSignal: TEXT,
  StopTimeout: v.nullish(v.number()),
  NetworkDisabled: FLAG,
  Volumes: v.nullish(v.record(v.string(), v.unknown()), {}),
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

interface Definition extends ContainerOptions {
  /** The labels of each volume that it mounts, in case the volume does not exist yet. */
  readonly volumes: ReadonlyMap<string, Volume['labels']>
}

/** `networkOf` returns the name of a network for its name or ID. Throws `KafketteError`. */
export function containerOptionsOf(
  request: CreateRequest,
  name: string,
  networkOf: (reference: string) => string,
): Definition {
  const { HostConfig: host, Entrypoint: entrypoint, Cmd: command } = request
  if (name !== '') checkName(name)

  const endpoints = Object.entries(request.NetworkingConfig.EndpointsConfig)
  const references = [host.NetworkMode, ...endpoints.map(([reference]) => reference)]
  const joined = references.filter((each) => !/^(default$|container:|$)/.test(each))
  const named = request.NetworkDisabled ? ['none'] : joined.map(networkOf)
  const usesHostNetwork = named.includes('host')
  const startup = { entrypoint: entrypoint.length > 0 ? entrypoint.filter(Boolean) : null, command }
  const [form, ...test] = request.Healthcheck.Test
  const healthCheck = form === 'CMD-SHELL' ? ['sh', '-c', ...test] : test
  const { mounts, volumes } = mountsOf(request)
  const { Name: policy, MaximumRetryCount: maxRetries } = host.RestartPolicy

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
      names: endpoints.flatMap(([, endpoint]) => aliasesOf(endpoint)),
      extraHosts: variablesOf(host.ExtraHosts.map((entry) => entry.replace(/[:=]/, '='))),
      files: new ContainerFiles(mounts, request.WorkingDir),
    }),
    networks: named.length > 0 ? named : [BRIDGE],
    networkOwner: /^container:(.*)/s.exec(host.NetworkMode)?.[1],
    links: linksOf([...host.Links, ...endpoints.flatMap(([, { Links }]) => Links)]),
    restartPolicy: policy === '' || policy === 'no' ? undefined : { name: policy, maxRetries },
    labels: request.Labels,
    hasTerminal: request.Tty,
    removesOnExit: host.AutoRemove,
    health: healthCheck.length > 0 ? healthOf(request) : undefined,
    stopSignal: isStopSignal(request.StopSignal) ? request.StopSignal : undefined,
    stopSeconds: request.StopTimeout ?? undefined,
    exposedPorts: exposedOf(request),
    volumes,
  }
}

/** Throws `ConfigError`. */
export function checkName(name: string): void {
  if (!NAME.test(name)) throw new ConfigError(`Invalid container name "${name}"`)
}

/** Warns about the values that the container does not honour, in fields that are read. */
export function valueWarningsOf({ StopSignal: signal, HostConfig: host }: CreateRequest): string[] {
  const ports = Object.entries(host.PortBindings)
  const addresses = new Set(ports.flatMap(([, bindings]) => bindings.map(({ HostIp }) => HostIp)))

  return [
    ...(signal === '' || isStopSignal(signal)
      ? []
      : [`StopSignal ${signal}: a stop sends SIGTERM`]),
    ...ports.flatMap(([port]) => (isTcp(port) ? [] : `the port ${port}: only TCP is published`)),
    ...[...addresses]
      .filter((address) => !['', '::'].includes(address) && !isLocalHost(address))
      .map((address) => `HostIp ${address}: ports are published on 127.0.0.1`),
    ...host.Mounts.filter(({ Type }) => !MOUNT_TYPES.has(Type)).map(
      ({ Type, Target }) => `the ${Type} mount at ${Target}: there is no container runtime`,
    ),
  ].map((text) => `ignoring ${text}`)
}

/** Each has the form `9092/tcp`. */
function exposedOf({ Image, ExposedPorts }: CreateRequest): string[] {
  const all = [...exposedPortsOf(Image).map(String), ...Object.keys(ExposedPorts)]
  return [...new Set(all.map(withProtocol))]
}

function withProtocol(port: string): string {
  return port.includes('/') ? port.toLowerCase() : `${port}/tcp`
}

function isTcp(port: string): boolean {
  return withProtocol(port).endsWith('/tcp')
}

function portsOf(request: CreateRequest): PortRange[] {
  const { PublishAllPorts, PortBindings } = request.HostConfig
  const all = PublishAllPorts ? exposedOf(request).map((key) => [key, []] as const) : []
  const bindings = new Map<string, readonly { HostPort: string }[]>([
    ...all,
    ...Object.entries(PortBindings).map(([key, wanted]) => [withProtocol(key), wanted] as const),
  ])

  return [...bindings].flatMap(([key, wanted]) => {
    const [target = ''] = key.split('/')
    if (!isTcp(key)) return []

    const hostPorts = new Set(wanted.map(({ HostPort }) => parsePort(HostPort || '0') || null))
    return [...(hostPorts.size > 0 ? hostPorts : [null])].map((published) => ({
      target: parsePort(target),
      published,
      count: 1,
      hostIp: null,
    }))
  })
}

/** Throws `ConfigError`. */
export function parsePort(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= LARGEST_PORT) return Number(text)
  throw new ConfigError(`Expected a port from 0 to ${LARGEST_PORT}, found "${text}"`)
}

/** As in a Compose file, a bind mount is read and never written. */
function mountsOf({ HostConfig: host, Volumes }: CreateRequest): {
  mounts: Map<string, FileSource>
  volumes: Definition['volumes']
} {
  const short = [...Object.keys(Volumes), ...host.Binds].map((bind) => {
    const [, Source = '', Target = bind] = BIND.exec(bind) ?? []
    return v.parse(MOUNT, { Type: isAbsolute(Source) ? 'bind' : 'volume', Source, Target })
  })
  // Python's client lists the target of each bind mount in Volumes too, so the last entry wins.
  const byTarget = new Map(
    [...short, ...host.Mounts].map((each) => [posix.resolve('/', each.Target), each]),
  )

  const mounts = new Map<string, FileSource>()
  const volumes = new Map<string, Volume['labels']>()
  for (const [target, { Type, Source, VolumeOptions }] of byTarget) {
    if (Type === 'bind') mounts.set(target, { path: Source })
    if (Type !== 'volume') continue

    const [volume, labels] = volumeDefinition(Source, VolumeOptions.Labels)
    mounts.set(target, { volume })
    volumes.set(volume, labels)
  }
  return { mounts, volumes }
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
