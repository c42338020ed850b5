// A container as the Docker API describes it.
import { createHash } from 'node:crypto'
import { BRIDGE, type Container } from '../engine/container.ts'
import { commandLineOf } from '../model/container-spec.ts'
import { LOOPBACK } from '../network/port-forwarder.ts'

const NEVER = '0001-01-01T00:00:00Z'

/** The ID of an image or a network, which have nothing but their names. */
export function idOfName(name: string): string {
  return createHash('sha256').update(name).digest('hex')
}

export function inspectContainer(container: Container): object {
  const { spec, options, health } = container
  const [path = '', ...args] = commandLineOf(spec.startup)
  const bindings = Map.groupBy(publishedPorts(container), ({ PrivatePort }) => `${PrivatePort}/tcp`)
  const ports = Object.fromEntries(
    [...bindings].map(([key, all]) => [
      key,
      all.map(({ IP, PublicPort }) => ({ HostIp: IP, HostPort: String(PublicPort) })),
    ]),
  )

  return {
    Id: container.id,
    Name: `/${spec.name}`,
    Created: container.createdAt.toISOString(),
    Path: path,
    Args: args,
    Image: `sha256:${idOfName(spec.image ?? '')}`,
    Platform: 'linux',
    RestartCount: container.restartCount,
    Mounts: mountsOf(container),
    State: {
      Status: container.status,
      Running: container.isRunning,
      Paused: container.status === 'paused',
      Restarting: container.status === 'restarting',
      OOMKilled: false,
      Dead: false,
      // A client must not signal a process of this machine.
      Pid: 0,
      ExitCode: container.exitCode,
      Error: '',
      StartedAt: container.startedAt?.toISOString() ?? NEVER,
      FinishedAt: container.finishedAt?.toISOString() ?? NEVER,
      ...(health !== null && { Health: { Status: health, FailingStreak: 0, Log: [] } }),
    },
    Config: {
      Hostname: spec.hostname,
      Image: spec.image ?? '',
      Env: Object.entries(spec.environment).map((entry) => entry.join('=')),
      Entrypoint: spec.startup.entrypoint ?? [],
      Cmd: spec.startup.command ?? [],
      WorkingDir: spec.files.workingDirectory,
      Labels: options.labels,
      Tty: options.hasTerminal === true,
      ExposedPorts: Object.fromEntries(exposedPorts(container).map((port) => [port, {}])),
      StopSignal: options.stopSignal,
      StopTimeout: options.stopSeconds,
      ...(options.health !== undefined && { Healthcheck: { Test: ['CMD', ...spec.healthCheck] } }),
    },
    HostConfig: {
      NetworkMode: options.networks[0] ?? BRIDGE,
      PortBindings: ports,
      AutoRemove: options.removesOnExit === true,
      RestartPolicy: {
        Name: options.restartPolicy?.name ?? 'no',
        MaximumRetryCount: options.restartPolicy?.maxRetries ?? 0,
      },
      LogConfig: { Type: 'json-file', Config: {} },
    },
    NetworkSettings: {
      IPAddress: container.address,
      Ports: ports,
      Networks: networksOf(container),
    },
  }
}

/** An entry of `docker ps`. */
export function summarizeContainer(container: Container): object {
  const { spec, options } = container
  return {
    Id: container.id,
    Names: [`/${spec.name}`],
    Image: spec.image ?? '',
    ImageID: `sha256:${idOfName(spec.image ?? '')}`,
    Command: commandLineOf(spec.startup).join(' '),
    Created: Math.floor(container.createdAt.getTime() / 1000),
    Ports: publishedPorts(container),
    Labels: options.labels,
    State: container.status,
    Status: describeStatus(container),
    HostConfig: { NetworkMode: options.networks[0] ?? BRIDGE },
    NetworkSettings: { Networks: networksOf(container) },
    Mounts: mountsOf(container),
  }
}

function describeStatus({ status, exitCode, startedAt, health }: Container): string {
  if (startedAt === null) return 'Created'
  if (status === 'restarting') return `Restarting (${exitCode})`
  if (status === 'exited') return `Exited (${exitCode})`

  const seconds = Math.round((Date.now() - startedAt.getTime()) / 1000)
  const detail = status === 'paused' ? 'Paused' : health
  return `Up ${seconds} seconds${detail === null ? '' : ` (${detail})`}`
}

/** Each has the form `9092/tcp`. */
export function exposedPorts({ spec, options }: Container): string[] {
  return [...(options.exposedPorts ?? []), ...spec.ports.map(({ target }) => `${target}/tcp`)]
}

function mountsOf({ spec }: Container): object[] {
  return [...spec.files.mounts].flatMap(([Destination, { path, volume }]) => {
    if (path !== undefined && volume === undefined)
      return { Type: 'bind', Source: path, Destination, RW: false }
    return volume === undefined
      ? []
      : { Type: 'volume', Name: volume, Source: '', Destination, Driver: 'local', RW: true }
  })
}

function publishedPorts({ spec, isRunning }: Container): {
  readonly IP: string
  readonly PrivatePort: number
  readonly PublicPort: number
  readonly Type: string
}[] {
  return spec.ports.flatMap(({ target, published }) =>
    published === null || !isRunning
      ? []
      : { IP: LOOPBACK, PrivatePort: target, PublicPort: published, Type: 'tcp' },
  )
}

function networksOf({ networks, address, spec }: Container): object {
  const endpoint = {
    IPAddress: address,
    IPPrefixLen: 24,
    Gateway: LOOPBACK,
    Aliases: spec.names.slice(1),
  }
  return Object.fromEntries(
    [...networks].map((name) => [name, { ...endpoint, NetworkID: idOfName(name) }]),
  )
}
