// Runs every tool that takes --bootstrap-controller, in both implementations, against two
// controllers and a separate broker of each implementation. Each line must be repeatable.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { kafketteDistribution } from '../../../fixture/launch/process/distribution.ts'
import { KafkaServer } from '../../../fixture/launch/process/kafka-server.ts'
import { HOST } from '../../../fixture/launch/process/properties.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { createClient } from '../../../src/client/index.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { newClusterId } from '../../../src/real/node-random.ts'
import { ADMIN_TOOLS } from '../../support/process/admin-tools.ts'
import { findKafka } from '../find-kafka.ts'
import { isWanted, KafkaTools, type ToolName } from './kafka-tools.ts'
import { normalizeOutput } from './normalize-output.ts'

const BROKER = 3
/** `{c}` is the option with the standby controller, and `{d}` the cluster's directory. */
const CASES: Readonly<Partial<Record<ToolName, readonly string[]>>> = {
  configs: [
    '--alter --broker 3 --add-config log.retention.ms=500000',
    '--alter --broker 3 --delete-config cordoned.log.dirs',
    '--alter --broker 3 --add-config cordoned.log.dirs={d}/data-3',
    '--alter --broker 9 --add-config log.retention.ms=1',
    '--alter --broker 1 --add-config log.retention.ms=600000',
    '--alter --broker-defaults --add-config log.retention.ms=700000',
    '--describe --broker 1',
    '--describe --broker 3',
    '--describe --broker-defaults',
    '--describe --entity-type brokers',
    '--alter --broker-logger 1 --add-config nope=DEBUG',
    '--describe --broker-logger 3',
    '--alter --topic t --add-config retention.ms=5000',
    '--alter --topic none --add-config retention.ms=5000',
    '--describe --topic t',
    '--describe --topic t --all',
    '--describe --entity-type topics',
    '--alter --group g --add-config consumer.session.timeout.ms=50000',
    '--describe --group g --all',
    '--alter --client-metrics m --add-config interval.ms=1000',
    '--describe --client-metrics m',
    '--describe --client-metrics m --all',
    '--alter --user u --add-config producer_byte_rate=1024',
    '--describe --user u',
    '--describe --entity-type ips',
  ].map((line) => `{c} ${line}`),
  acls: [
    '{c} --add --allow-principal User:a --operation Read --topic kept',
    '{c} --list',
    '{c} --remove --force --allow-principal User:a --operation Read --topic kept',
    '{c} --list',
  ],
  'reassign-partitions': ['{c} --list', '{c} --cancel --reassignment-json-file {d}/move.json'],
  cluster: [
    'cluster-id {c}',
    'list-endpoints {c}',
    'api-versions {c}',
    'unregister {c} --id 99',
    'unregister-controller {c} --id 99',
  ],
  features: [
    '{c} describe',
    '{c} describe --node-id 2',
    '{c} upgrade --feature group.version=1 --dry-run',
  ],
  'metadata-quorum': ['{c} describe --status'],
}

/** The exit codes against the first cluster, which the second must match. */
const exitCodes = new Map<string, number>()
const runtime = await findKafka()
const cases = Object.entries(CASES)
  .filter(([tool]) => isWanted(tool))
  .flatMap(([tool, lines]) => lines.map((line) => [tool as ToolName, line] as const))

describe.skipIf(runtime === null || cases.length === 0).each(['Apache Kafka', 'Kafkette'])(
  '--bootstrap-controller against %s',
  (name) => {
    let kafkaTools: KafkaTools
    let expand: (line: string) => string

    beforeAll(async () => {
      await using stack = new AsyncDisposableStack()
      const directory = stack.adopt(temporaryDirectory(), removeDirectory)
      const distribution = name === 'Kafkette' ? kafketteDistribution() : runtime!
      const ports = [await findFreePort(HOST), await findFreePort(HOST), await findFreePort(HOST)]
      const clusterId = newClusterId()

      for (const [index, port] of ports.entries()) {
        const id = index + 1
        const logDir = join(directory, `data-${id}`)
        const properties = {
          'node.id': `${id}`,
          'process.roles': id === BROKER ? 'broker' : 'controller',
          listeners: `${id === BROKER ? 'PLAINTEXT' : 'CONTROLLER'}://${HOST}:${port}`,
          'controller.listener.names': 'CONTROLLER',
          'controller.quorum.voters': `1@${HOST}:${ports[0]},2@${HOST}:${ports[1]}`,
          'controller.quorum.fetch.timeout.ms': '10000',
          'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
          'super.users': 'User:ANONYMOUS',
          'log.dirs': logDir,
        }
        const server = new KafkaServer({ distribution, clusterId, id, port, logDir, properties })
        await server.format()
        stack.adopt(server.launch(), async (node) => {
          node.kill()
          await node.exited
        })
      }

      const client = createClient({ bootstrapServers: `${HOST}:${ports[2]}`, ports: realPorts() })
      stack.defer(() => client.close())
      const admin = client.admin({ 'default.api.timeout.ms': '120000' })
      await admin.createTopics([{ name: 't', assignments: [[BROKER]] }])
      const standbyPort = ports[(await admin.quorum.describe()).leaderId === 1 ? 1 : 0]

      const partitions = [{ topic: 't', partition: 0, replicas: [BROKER] }]
      writeFileSync(join(directory, 'move.json'), JSON.stringify({ version: 1, partitions }))
      expand = (line) =>
        line
          .replace('{c}', `--bootstrap-controller ${HOST}:${standbyPort}`)
          .replace('{d}', directory)
      kafkaTools = stack.use(new KafkaTools(runtime!))

      const owned = stack.move()
      return () => owned.disposeAsync()
    })

    it.each(cases)('%s %s', async (tool, line) => {
      // Our first run makes the change, so that the two compared runs start from the same state.
      const first = await ADMIN_TOOLS[tool](expand(line))
      const kafka = normalizeOutput(await kafkaTools.run(tool, expand(line)), tool, false)
      const ours = normalizeOutput(await ADMIN_TOOLS[tool](expand(line)), tool, false)

      // Kafka's reassign-partitions omits a line ending.
      expect(ours).toEqual({ ...kafka, out: kafka.out.replace(/(?<=active\.)(?=Clear)/, '\n') })
      expect(first.code).toBe(kafka.code)
      expect(ours.code).toBe(exitCodes.get(`${tool} ${line}`) ?? ours.code)
      exitCodes.set(`${tool} ${line}`, ours.code)
    })
  },
)
