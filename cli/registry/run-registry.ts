import { registryLog } from '../../registry/registry-node.ts'
import { parseRegistryConfig } from '../../registry/registry-config.ts'
import { BasicAuth } from '../../registry/rest/basic-auth.ts'
import { RegistryServer } from '../../registry/rest/registry-server.ts'
import { REGISTRY_RESTRICTIONS, SERVER_RESTRICTIONS } from '../../registry/security-checks.ts'
import { colors } from '../../src/real/colors.ts'
import { resolveSettings } from '../../src/real/config-providers.ts'
import { readSettingsFile } from '../../src/real/properties-file.ts'
import { unreachableBrokerWarnings } from '../connection-warnings.ts'
import type { LogFlags } from '../log-flags.ts'
import { listenForShutdown } from '../shutdown.ts'
import { toolPorts } from '../tool-ports.ts'
import { rejectImageVariables, warnOfUnreadVariables } from '../unread-variables.ts'

export interface RegistryFlags extends LogFlags {
  readonly json?: true
}

/** Runs one registry instance until shutdown is requested. */
export async function runRegistry(file: string, flags: RegistryFlags): Promise<void> {
  const { json = false, logLevel = 'info', logFormat = 'text' } = flags
  const log = registryLog('schema-registry', logLevel, logFormat)
  const warn = (message: string): void => log('warn', message)
  const given = readSettingsFile(file, REGISTRY_RESTRICTIONS, warn)
  rejectImageVariables(process.env, 'SCHEMA_REGISTRY_', given, SERVER_RESTRICTIONS)
  warnOfUnreadVariables(process.env, warn)
  const { properties, warnings } = resolveSettings(given)
  for (const message of warnings) warn(message)
  const config = parseRegistryConfig(properties, warn)
  const auth = config.login === null ? null : BasicAuth.ofLoginConfig(config.login, process.env)
  const ports = { ...toolPorts(warn), events: unreachableBrokerWarnings(warn) }
  const server = new RegistryServer({ config, ports, auth, log })
  const stop = listenForShutdown({ stopsOnStdinEnd: json })
  try {
    const isReady = await Promise.race([server.start().then(() => true), stop.requested])
    // Nothing has been acknowledged yet, so a signal during start-up exits at once.
    if (isReady !== true) process.exit()
    const { urls } = server
    process.stdout.write(
      json
        ? `${JSON.stringify({ schemaRegistryUrl: urls[0], urls, pid: process.pid })}\n`
        : `${colors.green('ready')}  schema registry at ${urls.join(', ')}  ${colors.dim('Press Ctrl-C to stop.')}\n`,
    )
    await stop.requested
  } finally {
    await server.stop()
    stop.release()
  }
}
