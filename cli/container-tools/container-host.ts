import { Readable, Writable } from 'node:stream'
import type { ConnectionOptions } from 'node:tls'
import {
  findFile,
  openSocket,
  requireBroker,
  superUserProperties,
  UnsupportedCall,
  withClientPorts,
  type ProgramCall,
  type SuperUser,
} from '../../containers/programs/index.ts'
import { clientLogin, loginFileOf } from '../../src/base/jaas-file.ts'
import { readTextWith } from '../../src/base/limited-text.ts'
import { decodeConfigText, parsePropertiesText } from '../../src/base/properties-text.ts'
import type { Properties } from '../../src/client/index.ts'
import { withToolHost, type ToolHost } from '../tool-host.ts'

const JVM_VARIABLES = ['KAFKA_OPTS', 'SCHEMA_REGISTRY_OPTS', 'JAVA_TOOL_OPTIONS']
const TRUST_STORE_OPTION = /-Djavax\.net\.ssl\.trustStore(Password|Type)?=(\S+)/g

/** Runs code of Kafka's tools with the script's variables, files, streams and network. */
export function inContainer<T>(
  call: ProgramCall,
  superUser: SuperUser | null,
  run: () => Promise<T>,
): Promise<T> {
  return withClientPorts(call, superUser, (ports, fail) => {
    // A tool would turn these errors into an ordinary exit code.
    const guarded = <R>(action: () => R): R => {
      try {
        return action()
      } catch (error) {
        if (error instanceof UnsupportedCall) fail(error)
        throw error
      }
    }
    const readFile = (path: string): Buffer =>
      path === '/dev/stdin' ? call.stdin : guarded(() => call.readFile(path))

    const host: ToolHost = {
      env: call.env,
      readFile,
      exists: (path) => exists(call, path),
      stdin: Readable.from([call.stdin]),
      stdout: new Writable({
        write: (chunk: Buffer, _encoding, done) => {
          call.stdout(chunk)
          done()
        },
      }),
      warn: call.warn,
      // An aborted call loses its ports at once, so the tool gets no request to shut down.
      listenForShutdown: () => ({
        requested: new Promise(() => {}),
        signal: call.signal,
        release: () => {},
      }),
      clientProperties: (configured, servers = configured['bootstrap.servers'] ?? '') => {
        if (superUser !== null) return superUserProperties(superUser)
        requireBroker(call, servers)
        return withJvmOptions(call, configured)
      },
      providerSources: {
        env: call.env,
        exists: (path) => exists(call, path),
        readProperties: (path) => parsePropertiesText(readTextWith(readFile, path)),
        readDirectory: (path, keys) => readDirectory(call, path, keys ?? []),
      },
      ports,
      createConnection: (options) => {
        const address = { host: options.host ?? '', port: Number(options.port) }
        const tls = options.protocol === 'https:' ? (options as ConnectionOptions) : null
        return guarded(() => openSocket(call, address, tls))
      },
    }
    return withToolHost(host, run)
  })
}

/** A Java client falls back on the JVM's JAAS file and trust store. Throws `ConfigError`. */
function withJvmOptions(call: ProgramCall, configured: Properties): Properties {
  const options = JVM_VARIABLES.map((name) => call.env[name] ?? '').join(' ')
  const properties = { ...configured }

  const path = loginFileOf(options)
  if (path !== null && /^\s*SASL/i.test(configured['security.protocol'] ?? '')) {
    const text = findFile(call, path)?.toString() ?? null
    properties['sasl.jaas.config'] ??= clientLogin(path, text, configured['sasl.mechanism'])
  }

  if (configured['ssl.truststore.location'] === undefined) {
    for (const [, suffix = 'location', value = ''] of options.matchAll(TRUST_STORE_OPTION)) {
      properties[`ssl.truststore.${suffix.toLowerCase()}`] = value
    }
  }
  return properties
}

function exists(call: ProgramCall, path: string): boolean {
  try {
    call.readFile(path)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT'
  }
}

function readDirectory(call: ProgramCall, path: string, names: readonly string[]): Properties {
  return Object.fromEntries(
    names.flatMap((name) => {
      const content = name.includes('/') ? null : findFile(call, `${path}/${name}`)
      return content === null ? [] : [[name, decodeConfigText(content)]]
    }),
  )
}
