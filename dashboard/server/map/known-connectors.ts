import { setBounded } from '../../../src/base/bounded-map.ts'
import type { ConnectWorkers } from '../../../fixture/connect/connect-workers.ts'
import type { ConnectorStatus } from '../../../fixture/connect/connector-status.ts'
import type { MappedConnector } from '../../model/application.ts'

const MAX_CONNECTORS = 500
const MAX_CAUSE_LENGTH = 300

type Config = Readonly<Record<string, string | null>>

interface ExpandedConnector {
  /** Absent until the connector has been assigned to a worker. */
  readonly status?: ConnectorStatus
  readonly info?: { readonly config: Config }
}

/** Remembers deleted connectors too, because their clients would otherwise look like services. */
export class KnownConnectors {
  readonly #connectors = new Map<string, MappedConnector>()

  list(): readonly MappedConnector[] {
    return [...this.#connectors.values()]
  }

  async refresh(workers: ConnectWorkers): Promise<void> {
    const response = await workers
      .request('GET', 'connectors?expand=status&expand=info')
      .catch(() => null)

    this.setAll(response === null ? 'UNKNOWN' : 'DELETED')
    for (const { status, info } of Object.values<ExpandedConnector>({ ...(response as object) })) {
      if (status === undefined) continue
      setBounded(this.#connectors, status.name, describe(status, info?.config), MAX_CONNECTORS)
    }
  }

  setAll(state: 'UNKNOWN' | 'DELETED'): void {
    for (const [name, connector] of this.#connectors) {
      if (connector.state === 'DELETED') continue
      this.#connectors.set(name, { ...connector, state, failures: [] })
    }
  }
}

/** A config may hold passwords, so the page gets only the values that it needs. */
function describe(status: ConnectorStatus, config: Config = {}): MappedConnector {
  const { name, type, connector, tasks } = status
  const setting = (key: string): string | null => config[key]?.trim() || null

  const instances = [
    { ...connector, title: 'The connector' },
    ...tasks.map((task) => ({ ...task, title: `Task ${task.id}` })),
  ]
  const failures = instances
    .filter(({ state }) => state === 'FAILED')
    .map(({ title, trace }) => {
      const cause = trace?.slice(0, MAX_CAUSE_LENGTH).split('\n')[0]
      return cause ? `${title} failed: ${cause}` : `${title} failed`
    })

  return {
    name,
    type,
    state: connector.state,
    tasks: tasks.length,
    failures,
    clientIds: ['producer', 'consumer'].flatMap(
      (role) => setting(`${role}.override.client.id`) ?? [],
    ),
    group: type === 'sink' ? (setting('consumer.override.group.id') ?? `connect-${name}`) : null,
    deadLetterTopic: setting('errors.deadletterqueue.topic.name'),
  }
}
