// Writes a container as a Compose file, so that `kafkette compose` translates and runs it.
import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { ConfigError } from '../../src/base/errors.ts'
import { findFreePort } from '../../src/real/free-port.ts'

export type Content = string | Buffer | Readable

/** A file or directory of this machine, and its path in the container. */
export interface FileToCopy {
  readonly source: string
  readonly target: string
  readonly mode?: number | string
}

export interface ContentToCopy {
  readonly content: Content
  readonly target: string
  readonly mode?: number
}

export type PortWithOptionalBinding =
  | number
  | `${number}/${'tcp' | 'udp'}`
  | { readonly container: number; readonly host: number; readonly protocol?: 'tcp' | 'udp' }

export interface SaslSslListenerOptions {
  /** The listener's port in the container. */
  readonly port: number
  readonly sasl: {
    readonly mechanism: 'SCRAM-SHA-256' | 'SCRAM-SHA-512'
    readonly user: { readonly name: string; readonly password: string }
  }
  /** A PKCS #12 store. */
  readonly keystore: { readonly content: Content; readonly passphrase: string }
  readonly truststore?: { readonly content: Content; readonly passphrase: string }
}

/** @internal */
export interface ContainerDefinition {
  readonly image: string
  readonly hostname: string
  readonly aliases: readonly string[]
  readonly environment: Readonly<Record<string, string>>
  readonly ports: readonly PortWithOptionalBinding[]
  readonly files: readonly (FileToCopy | ContentToCopy)[]
}

export const COMPOSE_FILE = 'compose.json'
export const SERVICE = 'kafka'
/** The container ports of `@testcontainers/kafka`. Tests pass the first to `getMappedPort`. */
export const CLIENT_PORT = 9093
export const BROKER_PORT = 9092
export const CONTROLLER_PORT = 9094

/** @internal Returns the host port of each container port, in the order of the definition. */
export async function writeComposeFile(
  directory: string,
  { image, hostname, aliases, environment, ports, files }: ContainerDefinition,
): Promise<ReadonlyMap<number, number>> {
  const mapped = new Map<number, number>()
  for (const port of ports) {
    if (typeof port === 'object')
      mapped.set(containerPort(port.container, port.protocol), port.host)
    else if (!mapped.has(containerPort(port))) mapped.set(containerPort(port), await findFreePort())
  }
  const volumes: object[] = []
  for (const [index, file] of files.entries()) {
    const source = 'source' in file ? resolve(file.source) : join(directory, `file-${index}`)
    if ('content' in file) writeFileSync(source, await bytesOf(file.content), { mode: 0o600 })
    volumes.push({ type: 'bind', source, target: file.target })
  }
  const service = {
    image,
    hostname,
    environment,
    volumes,
    networks: { default: { aliases } },
    ports: [...mapped].map(([inside, outside]) => `${outside}:${inside}`),
  }
  // Compose would read "$" as the start of a variable.
  const text = JSON.stringify({ services: { [SERVICE]: service } }, (_, value: unknown) =>
    typeof value === 'string' ? value.split('$').join('$$') : value,
  )
  writeFileSync(join(directory, COMPOSE_FILE), text, { mode: 0o600 })
  return mapped
}

/** @internal Reads `9093` or `'9093/tcp'`. */
export function containerPort(port: number | string, protocol = 'tcp'): number {
  const [number, given = protocol] = String(port).split('/')
  if (given.toLowerCase() === 'tcp' && /^\d+$/.test(number ?? '')) return Number(number)
  throw new ConfigError(`Expected a TCP port such as 9093, not ${number}/${given}`)
}

async function bytesOf(content: Content): Promise<string | Uint8Array> {
  return typeof content === 'string' || ArrayBuffer.isView(content) ? content : buffer(content)
}
