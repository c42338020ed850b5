import { AsyncLocalStorage } from 'node:async_hooks'
import { existsSync, readFileSync } from 'node:fs'
import type { RequestOptions } from 'node:http'
import type { Readable, Writable } from 'node:stream'
import type { ClientPorts, Properties } from '../src/client/index.ts'
import type { ProviderSources } from '../src/real/config-providers.ts'
import { readFileStart } from '../src/real/input-file.ts'
import { printWarning } from './print-problem.ts'
import { listenForShutdown, type StopRequest } from './shutdown.ts'

/**
 * Where a Kafka tool runs: in this process, or in the container of a Compose service. The tools
 * that init scripts can call have no other access to variables, files, streams or the network.
 */
export interface ToolHost {
  readonly env: Readonly<Record<string, string | undefined>>
  /** With `count`, the result may end after that many bytes. */
  readonly readFile: (path: string, count?: number) => Buffer
  readonly exists: (path: string) => boolean
  readonly stdin: Readable & { readonly isTTY?: boolean }
  readonly stdout: Writable & { readonly isTTY?: boolean }
  readonly warn: (message: string) => void
  readonly listenForShutdown: () => Omit<StopRequest, 'request'>
  /** Adds the client configs that do not come from the command line, such as a JAAS file's. */
  readonly clientProperties: (configured: Properties, bootstrapServers?: string) => Properties
  /** The remaining fields default to this machine's. */
  readonly providerSources?: ProviderSources
  readonly ports?: Pick<ClientPorts, 'clock' | 'network' | 'knownApis'>
  readonly createConnection?: RequestOptions['createConnection']
}

const THIS_PROCESS: ToolHost = {
  env: process.env,
  readFile: (path, count) =>
    count === undefined ? readFileSync(path) : readFileStart(path, count),
  exists: existsSync,
  get stdin() {
    return process.stdin
  },
  get stdout() {
    return process.stdout
  },
  warn: printWarning,
  listenForShutdown: () => listenForShutdown({ stopsOnStdinEnd: false }),
  clientProperties: (configured) => configured,
}

const hosts = new AsyncLocalStorage<ToolHost>()

export function toolHost(): ToolHost {
  return hosts.getStore() ?? THIS_PROCESS
}

export function withToolHost<T>(host: ToolHost, run: () => T): T {
  return hosts.run(host, run)
}
