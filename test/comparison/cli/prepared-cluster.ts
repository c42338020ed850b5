import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { vi } from 'vitest'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import type { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { LocalCluster } from '../../../fixture/launch/process/local-cluster.ts'
import { HOST } from '../../../fixture/launch/process/properties.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import * as acl from '../../../src/base/acl.ts'
import { createClient, type Client } from '../../../src/client/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { leaveTransactionOpen } from '../../support/client/hanging-transaction.ts'
import type { ToolOutcome } from '../../support/process/tool-run.ts'
import { FILES } from './cases.ts'
import type { ToolName } from './kafka-tools.ts'
import { createStreamsGroups, LiveGroups } from './live-groups.ts'
import { namePorts, normalizeOutput } from './normalize-output.ts'

export const RECORDS = 3
const LOST_PRODUCER = 4711
const PROPERTIES = {
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
  // Disabling verification makes it possible to create a hanging transaction.
  'transaction.partition.verification.enable': 'false',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  // The member of the streams group stops its heartbeats once it has its tasks.
  'group.streams.session.timeout.ms': '600000',
  'group.streams.max.session.timeout.ms': '600000',
}
const CHANGES = /--(create|alter|delete|add|remove|execute)|upgrade|downgrade|disable/

/** Three Apache Kafka brokers with the topics, groups, transactions and files that `CASES` use. */
export class PreparedCluster implements AsyncDisposable {
  readonly bootstrapServers: string
  readonly #cluster: LocalCluster
  readonly #unreachable: string
  readonly #client: Client
  readonly #directory = temporaryDirectory()
  #groups: LiveGroups | undefined
  #streamsGroups: Promise<void> | undefined

  private constructor(cluster: LocalCluster, unusedPort: number) {
    this.bootstrapServers = cluster.bootstrapServers
    this.#cluster = cluster
    this.#unreachable = `${HOST}:${unusedPort}`
    this.#client = createClient({ bootstrapServers: cluster.bootstrapServers, ports: realPorts() })
  }

  static async start(kafka: ApacheKafka): Promise<PreparedCluster> {
    const cluster = await LocalCluster.start(kafka, { brokers: 3, properties: PROPERTIES })
    await using stack = new AsyncDisposableStack()
    const prepared = stack.use(new PreparedCluster(cluster, await findFreePort(HOST)))
    await prepared.#fill()
    prepared.#groups = await LiveGroups.start(cluster.bootstrapServers, kafka, prepared.#directory)
    stack.move()
    return prepared
  }

  /** Runs a line of `CASES`, waits until all brokers know its changes, and normalizes its output. */
  async run(
    tool: ToolName,
    line: string,
    runTool: (line: string) => Promise<ToolOutcome>,
  ): Promise<ToolOutcome> {
    // These groups and their topics would appear in the lists of the tools that run earlier.
    if (tool === 'streams-groups') {
      await (this.#streamsGroups ??= createStreamsGroups(this.#client.admin()))
    }
    const { code, out, err } = await runTool(this.#expand(line))
    if (tool === 'reassign-partitions') await this.#untilNothingMoves()
    if (code === 0 && CHANGES.test(line)) await this.#untilMetadataIsApplied()
    const outcome = { code, out: this.#withPlaceholders(out), err: this.#withPlaceholders(err) }
    return normalizeOutput(outcome, tool, line.includes('--list') || tool === 'broker-api-versions')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client.close()
    await this.#groups?.stop()
    await this.#cluster.stop()
    removeDirectory(this.#directory)
  }

  #expand(line: string): string {
    return line
      .replaceAll('{s}', `--bootstrap-server ${this.bootstrapServers}`)
      .replaceAll('{b}', this.bootstrapServers.split(',')[0]!)
      .replaceAll('{c}', this.#cluster.controllers)
      .replaceAll('{x}', this.#unreachable)
      .replaceAll('{d}', this.#directory)
  }

  /** Replaces the values that are chosen when a cluster starts. */
  #withPlaceholders(text: string): string {
    const { clusterId, logDirs, ports } = this.#cluster
    let result = text
      .replaceAll(clusterId, '<cluster>')
      .replaceAll(this.#unreachable, '{x}')
      .replaceAll(this.#directory, '{d}')
      .replaceAll(/Local controller \d/g, 'Local controller <leader>')

    const portNames = new Map<number, string>()
    for (const [index, { id, port, controllerPort }] of ports.entries()) {
      result = result.replaceAll(logDirs[index]!, `<log directory ${id}>`)
      portNames.set(port, `<port ${id}>`).set(controllerPort, `<controller port ${id}>`)
    }
    return namePorts(result, portNames)
  }

  async #fill(): Promise<void> {
    const admin = this.#client.admin()
    const assignments = [
      [1, 2],
      [2, 3],
    ]
    const names = ['counted', 'written', 'conf-own', 'cut-own', 'moved-own', 'hung-own']
    await admin.createTopics(names.map((name) => ({ name, assignments })))
    const producer = this.#client.producer()
    const startMs = Date.now() - RECORDS
    for (const topic of ['counted', 'cut-own']) {
      for (let at = 0; at < RECORDS; at += 1) {
        const timestampMs = startMs + at
        await producer.send({ topic, partition: 0, key: null, value: `v${at}`, timestampMs })
      }
    }
    await leaveTransactionOpen(admin, { topic: 'hung-own', partition: 1 }, LOST_PRODUCER)
    // With a second transaction, a filter has something to leave out.
    for (const id of ['done-own', 'done-other']) {
      const transactional = this.#client.producer({ 'transactional.id': id })
      await transactional.initTransactions()
      transactional.beginTransaction()
      await transactional.send({ topic: 'written', partition: 0, key: null, value: 'v' })
      await transactional.commitTransaction()
    }
    for (const [file, text] of Object.entries(FILES)) {
      writeFileSync(join(this.#directory, file), text.replaceAll('{d}', this.#directory))
    }
  }

  /** A tool cannot start a reassignment while another is in progress. */
  async #untilNothingMoves(): Promise<void> {
    const admin = this.#client.admin()
    const isDone = async () => (await admin.reassignments.list()).length === 0
    await vi.waitUntil(isDone, { timeout: 30_000, interval: 100 })
    await admin.close()
  }

  /** Brokers apply changes in order, so one that has seen the marker has seen all earlier changes. */
  async #untilMetadataIsApplied(): Promise<void> {
    const admin = this.#client.admin()
    const marker = {
      resourceType: acl.AclResourceType.GROUP,
      resourceName: 'marker',
      patternType: acl.AclPatternType.LITERAL,
      principal: 'User:marker',
      host: '*',
      operation: acl.AclOperation.READ,
      permissionType: acl.AclPermissionType.ALLOW,
    }
    await admin.acls.create([marker])
    await admin.acls.untilBrokersApply({ created: [marker] })
    await admin.acls.untilBrokersApply({ deleted: await admin.acls.delete([marker]) })
    await admin.close()
  }
}
