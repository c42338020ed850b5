import { ConfigError } from '../src/base/errors.ts'
import type { Admin, Properties } from '../src/client/index.ts'
import { toolHost } from './tool-host.ts'
import { toolPorts } from './tool-ports.ts'
import { withCallName, ToolError } from './tool-errors.ts'

export interface ToolConnection {
  readonly to: 'brokers' | 'controllers'
  /** `host:port,host:port`. */
  readonly servers: string
  readonly properties: Properties
}

/**
 * Creates an admin client, or throws `ToolError`. Unknown configs are ignored, as in Kafka's tools.
 * Unreachable nodes are reported to `warn`.
 */
export async function openAdmin(
  { servers, properties }: ToolConnection,
  warn: (line: string) => void,
): Promise<Admin> {
  // Imported lazily to keep --help and usage errors fast.
  const client = await import('../src/client/index.ts')
  const ports = toolPorts(warn)
  try {
    return new client.Admin(
      { ...toolHost().clientProperties(properties, servers), 'bootstrap.servers': servers },
      ports,
    )
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    throw new ToolError(
      'Failed to create new KafkaAdminClient',
      'org.apache.kafka.common.KafkaException',
      { cause: error },
    )
  }
}

/** Runs an action, then closes the client. */
export async function useAdmin<T>(
  admin: Admin,
  { to }: ToolConnection,
  action: (admin: Admin) => Promise<T>,
): Promise<T> {
  try {
    if (to === 'controllers') await withCallName('describeCluster', admin.cluster.useControllers())
    return await action(admin)
  } finally {
    await admin.close()
  }
}

/** Runs an action with a new admin client. */
export async function withAdmin<T>(
  connection: ToolConnection,
  io: { readonly err: (line: string) => void },
  action: (admin: Admin) => Promise<T>,
): Promise<T> {
  return await useAdmin(await openAdmin(connection, io.err), connection, action)
}
