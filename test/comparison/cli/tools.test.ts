// Runs every command line in cases.ts with our tools and Apache Kafka's, against an Apache Kafka
// cluster, and compares the output and exit codes. Run with `npm run compare:cli`.
// KAFKETTE_TOOL=topics,configs selects tools.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { aclsTool } from '../../../cli/commands/acls.ts'
import { brokerApiVersionsTool } from '../../../cli/commands/broker-api-versions.ts'
import { runCluster } from '../../../cli/commands/cluster.ts'
import { clientMetricsTool } from '../../../cli/commands/client-metrics.ts'
import { configsTool } from '../../../cli/commands/configs.ts'
import { consumerGroupsTool } from '../../../cli/commands/consumer-groups.ts'
import { deleteRecordsTool } from '../../../cli/commands/delete-records.ts'
import { runFeatures } from '../../../cli/commands/features.ts'
import { getOffsetsTool } from '../../../cli/commands/get-offsets.ts'
import { groupsTool } from '../../../cli/commands/groups.ts'
import { leaderElectionTool } from '../../../cli/commands/leader-election.ts'
import { logDirsTool } from '../../../cli/commands/log-dirs.ts'
import { runMetadataQuorum } from '../../../cli/commands/metadata-quorum.ts'
import { reassignPartitionsTool } from '../../../cli/commands/reassign-partitions.ts'
import { shareGroupsTool } from '../../../cli/commands/share-groups.ts'
import { streamsGroupsTool } from '../../../cli/commands/streams-groups.ts'
import { topicsTool } from '../../../cli/commands/topics.ts'
import { runTransactions } from '../../../cli/commands/transactions.ts'
import * as acl from '../../../src/base/acl.ts'
import { createClient, type Client } from '../../../src/client/index.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { LocalCluster } from '../../../launch/process/local-cluster.ts'
import { realPorts } from '../../../launch/real-ports.ts'
import { LagMonitor } from '../../../monitor/index.ts'
import { eventually } from '../../support/eventually.ts'
import { leaveTransactionOpen } from '../../support/client/hanging-transaction.ts'
import { runLine, runPlainLine, runWith, type ToolOutcome } from '../../support/process/tool-run.ts'
import { CASES, FILES } from './cases.ts'
import { findKafka } from '../find-kafka.ts'
import { isWanted, KafkaTools, type ToolName } from './kafka-tools.ts'
import { LiveGroups } from './live-groups.ts'
import { normalizeOutput } from './normalize-output.ts'
import { createStreamsGroups } from './streams-groups.ts'

const OURS: Readonly<Record<ToolName, (line: string) => Promise<ToolOutcome>>> = {
  acls: (line) =>
    runLine(
      aclsTool(() => Readable.from([])),
      line,
    ),
  topics: (line) => runLine(topicsTool, line),
  configs: (line) => runLine(configsTool, line),
  'get-offsets': (line) => runLine(getOffsetsTool, line),
  'delete-records': (line) => runLine(deleteRecordsTool, line),
  'log-dirs': (line) => runLine(logDirsTool, line),
  'reassign-partitions': (line) => runLine(reassignPartitionsTool, line),
  'leader-election': (line) => runLine(leaderElectionTool, line),
  cluster: (line) => runWith(runCluster, line),
  'metadata-quorum': (line) => runWith(runMetadataQuorum, line),
  groups: (line) => runLine(groupsTool, line),
  features: (line) => runWith(runFeatures, line),
  'client-metrics': (line) => runLine(clientMetricsTool, line),
  'broker-api-versions': (line) => runLine(brokerApiVersionsTool, line),
  transactions: (line) => runWith(runTransactions, line),
  'share-groups': (line) => runPlainLine(shareGroupsTool, line),
  'streams-groups': (line) => runPlainLine(streamsGroupsTool, line),
  'consumer-groups': (line) => runPlainLine(consumerGroupsTool, line),
}
/** The names have the same length, so that table columns line up. */
const NAMES = ['kafkas', 'kettes'] as const
const RECORDS = 3
const LOST_PRODUCER = 4711
const PROPERTIES = {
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

const runtime = await findKafka()
const directory = mkdtempSync(join(tmpdir(), 'kafkette-compare-'))
let cluster: LocalCluster
let kafkaTools: KafkaTools | undefined
let groups: LiveGroups | undefined
let watcher: Client | undefined

function lineFor(line: string, name: string): string {
  return line
    .replaceAll('{s}', `--bootstrap-server ${cluster.bootstrapServers}`)
    .replaceAll('{b}', cluster.bootstrapServers.split(',')[0]!)
    .replaceAll('{c}', cluster.controllers)
    .replaceAll('{d}', directory)
    .replaceAll('{n}', name)
}

/** A tool cannot start a reassignment while another is in progress. */
async function untilNothingMoves(): Promise<void> {
  const { reassignments } = watcher!.admin()
  await vi.waitUntil(async () => (await reassignments.list()).length === 0, {
    timeout: 30_000,
    interval: 100,
  })
}

/** Brokers apply changes in order, so one that has seen the marker has seen all earlier changes. */
async function untilAclsAreApplied(): Promise<void> {
  const admin = watcher!.admin()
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

async function transact(client: Client, transactionalId: string): Promise<void> {
  const producer = client.producer({ 'transactional.id': transactionalId })
  await producer.initTransactions()
  producer.beginTransaction()
  await producer.send({ topic: 'written', partition: 0, key: null, value: 'v' })
  await producer.commitTransaction()
}

function newClient(): Client {
  const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
  return createClient({ bootstrapServers: cluster.bootstrapServers, ports })
}

async function prepare(): Promise<void> {
  const client = newClient()
  const admin = client.admin()
  const assignments = [
    [1, 2],
    [2, 3],
  ]
  const names = NAMES.flatMap((name) => [
    `conf-${name}`,
    `cut-${name}`,
    `moved-${name}`,
    `hung-${name}`,
  ])
  await admin.createTopics(['counted', 'written', ...names].map((name) => ({ name, assignments })))
  const producer = client.producer()
  for (const topic of ['counted', ...NAMES.map((name) => `cut-${name}`)]) {
    for (let at = 0; at < RECORDS; at += 1) {
      await producer.send({ topic, partition: 0, key: null, value: `v${at}` })
    }
  }
  for (const name of NAMES) {
    await leaveTransactionOpen(admin, { topic: `hung-${name}`, partition: 1 }, LOST_PRODUCER)
    await transact(client, `done-${name}`)
  }
  await client.close()
  for (const [file, text] of Object.entries(FILES)) {
    for (const name of NAMES) {
      const path = join(directory, file.replace('{n}', name))
      writeFileSync(path, text(name).replaceAll('{d}', directory))
    }
  }
}

const tools = (Object.keys(CASES) as ToolName[]).filter(isWanted)

describe.skipIf(runtime === null || tools.length === 0)(
  'the command-line tools beside those of Apache Kafka',
  () => {
    beforeAll(async () => {
      cluster = await LocalCluster.start(runtime!, { brokers: 3, properties: PROPERTIES })
      await prepare()
      groups = await LiveGroups.start(cluster.bootstrapServers, NAMES, runtime!, directory)
      kafkaTools = new KafkaTools(runtime!)
      watcher = newClient()
    })

    afterAll(async () => {
      kafkaTools?.[Symbol.dispose]()
      await watcher?.close()
      await groups?.stop()
      await cluster?.stop()
      rmSync(directory, { recursive: true, force: true })
    })

    it('lag-monitor finds the lag and the owners of classic and KIP-848 groups', async () => {
      const monitor = new LagMonitor({ 'bootstrap.servers': cluster.bootstrapServers }, realPorts())
      onTestFinished(() => monitor.close())
      monitor.start()
      await eventually(() => expect(monitor.isReady).toBe(true))
      const owners = (group: string) =>
        monitor.status(group)?.partitions.map(({ owner, client_id }) => `${client_id}${owner}`)
      expect(owners('classic')?.sort()).toEqual(['one/127.0.0.1', 'two/127.0.0.1'])
      expect(owners('modern')).toEqual(['three/127.0.0.1', 'three/127.0.0.1'])
      expect(monitor.status(`empty-${NAMES[0]}`)).toMatchObject({ totallag: RECORDS - 1 })
      expect(monitor.groups()).not.toContain('shared')
    })

    describe.each(tools)('%s', (tool) => {
      // These groups and their topics would appear in the lists of the tools that run earlier.
      if (tool === 'streams-groups') beforeAll(() => createStreamsGroups(watcher!.admin(), NAMES))

      it.each(CASES[tool])('%s', async (line) => {
        const [theirs, ours] = NAMES
        const kafka = await kafkaTools!.run(tool, lineFor(line, theirs))
        if (tool === 'reassign-partitions') await untilNothingMoves()
        const kafkette = await OURS[tool](lineFor(line, ours))
        if (tool === 'acls' && kafka.code === 0 && !line.includes('--list'))
          await untilAclsAreApplied()
        const tidy = (outcome: ToolOutcome): ToolOutcome =>
          normalizeOutput(
            outcome,
            tool,
            NAMES,
            line.includes('--list') || tool === 'broker-api-versions',
          )
        expect(tidy(kafkette)).toEqual(tidy(kafka))
      })
    })
  },
)
