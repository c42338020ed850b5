import { createClient } from '../../src/client/index.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { ProcessBackend } from './process-backend.ts'
import type { NodeAddresses, ProcessNode } from './process-node.ts'
import { realPorts } from '../../launch/real-ports.ts'

const TIMEOUT_MS = 10_000

/**
 * Runs against an existing cluster. Client histories are checked, but no faults are injected into
 * its nodes. The plan's topics are created, and deleted afterwards. Throws `ConfigError` if one of
 * them already exists, and `TimeoutError` if the cluster does not respond.
 */
export async function startExternalBackend(
  plan: Plan,
  bootstrapServers: string,
): Promise<ProcessBackend> {
  const client = createClient({
    bootstrapServers,
    clientId: 'administrator',
    ports: realPorts(),
    properties: { 'default.api.timeout.ms': String(TIMEOUT_MS) },
  })
  const admin = client.admin()
  try {
    const { brokers } = await admin.describeCluster()
    const names = new Set((await admin.listTopics()).map(({ name }) => name))
    const taken = plan.topics.find(({ name }) => names.has(name))
    if (taken !== undefined) {
      throw new ConfigError(
        `Topic "${taken.name}" already exists at ${bootstrapServers}. ` +
          'The run needs to create it, so delete it or use another cluster.',
      )
    }
    const nodes = brokers.map(({ id, host, port }) => new ExternalNode(id, host, port))
    const backend = new ProcessBackend({
      mode: 'kafka',
      plan,
      nodes,
      faultSupport: 'clients-only',
      release: () => undefined,
    })
    await backend.start()
    return backend
  } finally {
    await client.close()
  }
}

/** A broker of an external cluster. It is assumed to be up, and cannot be controlled. */
class ExternalNode implements ProcessNode {
  readonly id: number
  readonly name: string
  readonly isVoter = false
  readonly addresses: NodeAddresses
  readonly directories = []
  readonly isUp = true
  readonly isPaused = false

  constructor(id: number, host: string, port: number) {
    this.id = id
    this.name = `n${id}`
    this.addresses = { host, client: { port, proxyPort: port }, controller: null }
  }

  start(): Promise<void> {
    return Promise.resolve()
  }

  kill(): Promise<void> {
    return Promise.resolve()
  }

  shutdown(): Promise<void> {
    return Promise.resolve()
  }

  pause(): void {}

  resume(): void {}

  abandon(): void {}
}
