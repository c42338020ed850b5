import { poll } from '../../src/real/until.ts'
import { LocalCluster, type Distribution } from '../../fixture/launch/index.ts'
import { Admin, OffsetSpec } from '../../src/client/index.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'

const POLL_MS = 20
const TIMEOUT_MS = 600_000
/**
 * A killed broker can register again only after its session has expired. The default of 9 s would
 * hide the recovery time.
 */
const SHORT_SESSION = { 'broker.session.timeout.ms': '2000', 'broker.heartbeat.interval.ms': '300' }

export interface MeasuredTopic {
  readonly name: string
  readonly partitions: number
}

/** Formats a single node, with the same configuration for Kafkette and Apache Kafka. */
export function createServer(distribution: Distribution): Promise<LocalCluster> {
  return LocalCluster.create(distribution, { properties: SHORT_SESSION })
}

/** Creates an admin client with short backoffs, and timeouts long enough for a large node. */
export function adminOf(server: Pick<LocalCluster, 'bootstrapServers'>): Admin & AsyncDisposable {
  const ports = realPorts()
  const admin = new Admin(
    {
      'bootstrap.servers': server.bootstrapServers,
      'default.api.timeout.ms': `${TIMEOUT_MS}`,
      'request.timeout.ms': `${TIMEOUT_MS}`,
      'reconnect.backoff.ms': `${POLL_MS}`,
      'reconnect.backoff.max.ms': `${POLL_MS}`,
      'retry.backoff.ms': `${POLL_MS}`,
      'retry.backoff.max.ms': `${POLL_MS}`,
    },
    ports,
  )
  return Object.assign(admin, { [Symbol.asyncDispose]: () => admin.close() })
}

export async function endOffsets(
  admin: Admin,
  topics: readonly MeasuredTopic[],
): Promise<readonly number[]> {
  const queries = topics.flatMap(({ name: topic, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({
      topic,
      partition,
      timestampMs: OffsetSpec.LATEST,
    })),
  )
  if (queries.length === 0) return []
  const offsets = await admin.listOffsets(queries)
  return [...offsets.values()].map(({ offset }) => offset)
}

/**
 * Resolves when the broker is registered and ListOffsets succeeds for every partition. Rejects if
 * the process exits first.
 */
export async function untilServed(
  server: LocalCluster,
  topics: readonly MeasuredTopic[],
): Promise<void> {
  await using admin = adminOf(server)
  const served = async (): Promise<void> => {
    const hasBroker = async (): Promise<boolean> =>
      (await admin.describeCluster()).brokers.length > 0
    await poll({ timeoutMs: Infinity, everyMs: POLL_MS }, hasBroker)
    await endOffsets(admin, topics)
  }
  const node = server.process()
  const exited = node.exited.then(() => Promise.reject(node.exitError('serve requests')))
  await Promise.race([served(), exited])
}
