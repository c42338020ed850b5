import { createClient, type Admin, type Client, type Consumer } from '../../../src/client/index.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { until } from '../../../src/real/until.ts'
import type { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { countingTopology, StreamsThread } from '../../support/broker/streams-thread.ts'
import { sendHeartbeat, untilActive } from '../../support/client/streams-heartbeats.ts'

const POLL_MS = 200
const PARTITIONS = 2
const STREAMS_TASKS = 4
/** Includes the start of the share consumer's JVM, beside three brokers that are warming up. */
const STABLE_TIMEOUT_MS = 120_000

/**
 * Groups for the tools to inspect. `classic`, `modern` and `shared` have active members.
 * `empty-own` and `gone-own` have only committed offsets.
 */
export class LiveGroups {
  readonly #client: Client
  readonly #sharing: LaunchedProcess
  readonly #reading: Promise<unknown>
  #isOver = false

  private constructor(client: Client, consumers: readonly Consumer[], sharing: LaunchedProcess) {
    this.#client = client
    this.#sharing = sharing
    this.#reading = Promise.all(consumers.map((consumer) => this.#read(consumer)))
  }

  /** Resolves when all members have their partitions. */
  static async start(
    bootstrapServers: string,
    runtime: ApacheKafka,
    directory: string,
  ): Promise<LiveGroups> {
    const main = 'org.apache.kafka.tools.consumer.ConsoleShareConsumer'
    const args = ['--bootstrap-server', bootstrapServers, '--topic', 'counted', '--group', 'shared']
    const sharing = new LaunchedProcess([...runtime.javaCommand(main), ...args], { cwd: directory })
    const client = createClient({ bootstrapServers, ports: realPorts() })
    const admin = client.admin()
    const offsets = [
      { topic: 'counted', partition: 0, offset: 1 },
      { topic: 'counted', partition: 1, offset: 0 },
    ]
    for (const group of ['empty-own', 'gone-own']) await admin.groups.alterOffsets(group, offsets)
    const join = (group: string, member: string, more: Record<string, string>): Consumer => {
      const consumer = client.consumer({
        'group.id': group,
        'client.id': member,
        'auto.offset.reset': 'earliest',
        ...more,
      })
      consumer.subscribe(['counted'])
      return consumer
    }
    const consumers = [
      join('classic', 'one', { 'group.instance.id': 'still' }),
      join('classic', 'two', {}),
      join('modern', 'three', { 'group.protocol': 'consumer' }),
    ]
    const groups = new LiveGroups(client, consumers, sharing)
    const what = { what: 'groups whose members have read', timeoutMs: STABLE_TIMEOUT_MS }
    await until(what, async () => {
      const isRead = await Promise.all(['classic', 'modern'].map((id) => hasRead(admin, id)))
      return isRead.every(Boolean) && (await isShared(admin))
    })
    return groups
  }

  async stop(): Promise<void> {
    this.#isOver = true
    this.#sharing.kill()
    await this.#reading
    await this.#client.close()
  }

  async #read(consumer: Consumer): Promise<void> {
    while (!this.#isOver) await consumer.poll(POLL_MS)
  }
}

/**
 * Creates the streams group `running`, whose member stays until its session expires, and an empty
 * group `stopped-own`. Both read `counted`.
 */
export async function createStreamsGroups(admin: Admin): Promise<void> {
  const start = async (groupId: string): Promise<void> => {
    const topology = countingTopology(groupId, 'counted')
    const thread = new StreamsThread('thread', { groupId, topology })
    await admin.groups.alterOffsets(groupId, [{ topic: 'counted', partition: 0, offset: 1 }])
    await untilActive(admin, thread, STREAMS_TASKS)
    if (groupId !== 'running') await sendHeartbeat(admin, thread, { memberEpoch: -1 })
  }
  await Promise.all(['running', 'stopped-own'].map(start))
}

/** Whether the group is stable, every member has partitions and all offsets are committed. */
async function hasRead(admin: Admin, groupId: string): Promise<boolean> {
  const listed = await admin.groups.list()
  if (!listed.some((group) => group.groupId === groupId && group.state === 'Stable')) return false
  const { members } = await admin.consumerGroups.describe(groupId)
  const committed = await admin.groups.offsets(groupId)
  return members.every(({ partitions }) => partitions.length > 0) && committed.size === PARTITIONS
}

async function isShared(admin: Admin): Promise<boolean> {
  const listed = await admin.groups.list()
  if (!listed.some(({ groupId, state }) => groupId === 'shared' && state === 'Stable')) return false
  const { members } = await admin.shareGroups.describe('shared')
  return members.every(({ partitions }) => partitions.length === PARTITIONS)
}
