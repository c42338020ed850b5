import { translateRegistry } from '../../containers/images/registry.ts'
import { registryLines } from '../../containers/images/startup-lines.ts'
import type { Properties } from '../../containers/images/index.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { registryLog, type Intercept, type RegistryLog } from '../../platform/registry/index.ts'
import { RegistryServer } from '../../platform/registry/rest/registry-server.ts'
import {
  REGISTRY_RESTRICTIONS,
  SERVER_RESTRICTIONS,
} from '../../platform/registry/security-checks.ts'
import { colors } from '../../src/real/colors.ts'
import { readSettingsFile } from '../../src/real/properties-file.ts'
import { unreachableBrokerWarnings } from '../connection-warnings.ts'
import type { LogFlags } from '../log-flags.ts'
import {
  ownService,
  prepareReadyFile,
  printNotes,
  warnOfImageVariables,
  type ReadyFlags,
} from '../own-service.ts'
import { listenForShutdown } from '../shutdown.ts'
import { toolPorts } from '../tool-ports.ts'
import { rejectImageVariables, warnOfUnreadVariables } from '../unread-variables.ts'

export interface RegistryFlags extends LogFlags, ReadyFlags {
  readonly json?: true
}

/** Throws `ConfigError`. */
export function createRegistry(
  given: Properties,
  flags: LogFlags,
  intercept?: Intercept,
): RegistryServer {
  const log = logOf(flags)
  const warn = (message: string): void => log('warn', message)
  const ports = { ...toolPorts(warn), events: unreachableBrokerWarnings(warn) }
  return RegistryServer.of(given, { ports, log, intercept })
}

/** Runs one registry instance, from a file or else from variables, until shutdown is requested. */
export async function runRegistry(file: string | null, flags: RegistryFlags): Promise<void> {
  const { json = false } = flags
  const createReadyFile = prepareReadyFile(flags.readyFile)
  const log = logOf(flags)
  const warn = (message: string): void => log('warn', message)
  const given = file === null ? fromVariables(warn) : fromFile(file, warn)
  warnOfUnreadVariables(process.env, warn)
  const server = createRegistry(given, flags)
  const stop = listenForShutdown({ stopsOnStdinEnd: json })
  try {
    const isReady = await Promise.race([server.start().then(() => true), stop.requested])
    // Nothing has been acknowledged yet, so a signal during start-up exits at once.
    if (isReady !== true) process.exit()
    const { urls } = server
    createReadyFile()
    process.stdout.write(
      json
        ? `${JSON.stringify({ schemaRegistryUrl: urls[0], urls, pid: process.pid })}\n`
        : `${colors.green('ready')}  schema registry at ${urls.join(', ')}  ${colors.dim('Press Ctrl-C to stop.')}\n`,
    )
    if (!json) for (const { text } of registryLines(null)) process.stdout.write(text)
    await stop.requested
  } finally {
    await server.stop()
    stop.release()
  }
}

function fromFile(file: string, warn: (message: string) => void): Properties {
  const properties = readSettingsFile(file, REGISTRY_RESTRICTIONS, warn)
  rejectImageVariables(process.env, 'SCHEMA_REGISTRY_', properties, SERVER_RESTRICTIONS)
  warnOfImageVariables(process.env, 'registry', warn)
  return properties
}

function fromVariables(warn: (message: string) => void): Properties {
  const { properties, notes } = translateRegistry(ownService(process.env))
  if (properties['kafkastore.connection.url'] !== undefined) {
    throw new ConfigError(
      'The registry cannot find the brokers through ZooKeeper. ' +
        'Set SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS, or use "kafkette compose".',
    )
  }
  printNotes(notes, warn)
  return properties
}

function logOf({ logLevel = 'info', logFormat = 'text' }: LogFlags): RegistryLog {
  return registryLog('schema-registry', logLevel, logFormat)
}
