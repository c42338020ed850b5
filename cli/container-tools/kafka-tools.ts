import {
  asSuperUser,
  BrokerUnreachable,
  consumeForever,
  defineProgram,
  hasAuthorizer,
  NO_AUTHORIZER,
  unsupported,
  type ClusterChange,
  type ProgramOutcome,
  type ContainerProgram,
  type ProgramCall,
} from '../../containers/programs/index.ts'
import { present } from '../../src/base/assert.ts'
import { messageOf } from '../../src/base/errors.ts'
import { toolCommand, type ToolCommand, type ToolIo } from '../kafka-tool.ts'
import { inContainer } from './container-host.ts'
import { hasOption, translateOldOptions, type ToolRun } from './old-options.ts'

/** Only a tool that does all of its I/O through `toolHost` may be listed here. */
const TOOLS: Readonly<Record<string, () => Promise<ToolCommand>>> = {
  topics: async () => toolCommand((await import('../commands/topics.ts')).topicsTool),
  configs: async () => toolCommand((await import('../commands/configs.ts')).configsTool),
  acls: async () => toolCommand((await import('../commands/acls.ts')).aclsTool()),
  'console-producer': async () =>
    toolCommand((await import('../commands/console-producer.ts')).consoleProducerTool),
  'console-consumer': async () =>
    toolCommand((await import('../commands/console-consumer.ts')).consoleConsumerTool),
  'get-offsets': async () =>
    toolCommand((await import('../commands/get-offsets.ts')).getOffsetsTool),
  'delete-records': async () =>
    toolCommand((await import('../commands/delete-records.ts')).deleteRecordsTool),
  'client-metrics': async () =>
    toolCommand((await import('../commands/client-metrics.ts')).clientMetricsTool),
  'consumer-groups': async () =>
    toolCommand((await import('../commands/consumer-groups.ts')).consumerGroupsTool),
  'share-groups': async () =>
    toolCommand((await import('../commands/share-groups.ts')).shareGroupsTool),
  'streams-groups': async () =>
    toolCommand((await import('../commands/streams-groups.ts')).streamsGroupsTool),
  'streams-application-reset': async () =>
    toolCommand(
      (await import('../commands/streams-application-reset.ts')).streamsApplicationResetTool,
    ),
  groups: async () => toolCommand((await import('../commands/groups.ts')).groupsTool),
  'reassign-partitions': async () =>
    toolCommand((await import('../commands/reassign-partitions.ts')).reassignPartitionsTool),
  'leader-election': async () =>
    toolCommand((await import('../commands/leader-election.ts')).leaderElectionTool),
  'log-dirs': async () => toolCommand((await import('../commands/log-dirs.ts')).logDirsTool),
  'broker-api-versions': async () =>
    toolCommand((await import('../commands/broker-api-versions.ts')).brokerApiVersionsTool),
  cluster: async () => (await import('../commands/cluster.ts')).clusterCommand(),
  features: async () => (await import('../commands/features.ts')).featuresCommand(),
  'metadata-quorum': async () =>
    (await import('../commands/metadata-quorum.ts')).metadataQuorumCommand(),
  transactions: async () => (await import('../commands/transactions.ts')).transactionsCommand(),
  'producer-perf-test': async () =>
    (await import('../commands/producer-perf-test.ts')).producerPerfTestCommand(),
}

/** The main classes that scripts pass to kafka-run-class. */
const CLASSES: ReadonlyMap<string, string> = new Map([
  ['AclCommand', 'acls'],
  ['ConfigCommand', 'configs'],
  ['ConsoleConsumer', 'console-consumer'],
  ['ConsoleProducer', 'console-producer'],
  ['GetOffsetShell', 'get-offsets'],
  ['TopicCommand', 'topics'],
])

const SCHEMA_CLASSES = {
  avro: 'Avro',
  'json-schema': 'json.JsonSchema',
  protobuf: 'protobuf.Protobuf',
}

export const KAFKA_TOOLS: Readonly<Record<string, ContainerProgram>> = Object.fromEntries([
  ...Object.keys(TOOLS).map((tool) => [`kafka-${tool}`, kafkaTool((args) => ({ tool, args }))]),
  ...Object.entries(SCHEMA_CLASSES).flatMap(([format, prefix]) => [
    [
      `kafka-${format}-console-producer`,
      schemaTool('console-producer', 'line-reader', `${prefix}MessageReader`),
    ],
    [
      `kafka-${format}-console-consumer`,
      schemaTool('console-consumer', 'formatter', `${prefix}MessageFormatter`),
    ],
  ]),
  ['kafka-run-class', kafkaTool(selectClass)],
])

function kafkaTool(select: (args: readonly string[]) => ToolRun): ContainerProgram {
  return defineProgram((call, outcome) => runKafkaTool(call, select(call.args), outcome))
}

/** Confluent's scripts add a class and the default registry URL to a console tool's options. */
function schemaTool(tool: string, option: string, className: string): ContainerProgram {
  const program = kafkaTool((args) => ({
    tool,
    args: hasOption(args, option)
      ? args
      : [`--${option}=io.confluent.kafka.formatter.${className}`, ...args],
  }))
  return (call) =>
    program({ ...call, env: { ...call.env, SCHEMA_REGISTRY_URL: 'http://localhost:8081' } })
}

function selectClass([className = '', ...args]: readonly string[]): ToolRun {
  const tool = CLASSES.get(className.replace(/^(org\.apache\.)?kafka\.(\w+\.)+/, ''))
  if (tool === undefined) throw unsupported(`kafka-run-class ${className}`)
  return { tool, args }
}

async function runKafkaTool(
  call: ProgramCall,
  given: ToolRun,
  outcome: ProgramOutcome,
): Promise<number> {
  outcome.change = changeOf(given)
  if (
    given.tool === 'console-consumer' &&
    call.isLive !== true &&
    !hasOption(given.args, 'max-messages', 'timeout-ms', 'help', 'version')
  ) {
    return consumeForever(call, 'kafka-console-consumer')
  }

  const { runs, superUser } = translateOldOptions(call, given)
  if (
    given.tool === 'acls' &&
    superUser !== null &&
    !(await asSuperUser(call, superUser, hasAuthorizer))
  ) {
    // ZooKeeper stores ACLs even if no broker reads them.
    call.warn(NO_AUTHORIZER)
    return 0
  }

  const io: ToolIo = {
    out: (line) => call.stdout(`${line}\n`),
    err: (line) => call.stderr(`${line}\n`),
    onSendError: (error) => {
      outcome.failure ??= messageOf(error)
    },
  }

  try {
    for (const { tool, args } of runs) {
      const command = await present(TOOLS[tool], `the tool ${tool}`)()
      const exitCode = await inContainer(call, superUser, () => command.run(args, io))
      if (exitCode !== 0) return exitCode
    }
  } catch (error) {
    // Without --sync, the console producer only logs the sends that time out.
    const isLogged = given.tool === 'console-producer' && !hasOption(given.args, 'sync')
    if (!isLogged || !(error instanceof BrokerUnreachable)) throw error
    io.err(error.message)
    outcome.failure = error.message
  }
  return 0
}

function changeOf({ tool, args }: ToolRun): ClusterChange | undefined {
  if (hasOption(args, 'help', 'version')) return undefined
  if (tool.includes('producer') || tool === 'delete-records') return 'records'
  if (tool === 'acls') return hasOption(args, 'add', 'remove') ? 'acls' : undefined
  if (!hasOption(args, 'create', 'alter', 'delete', 'execute')) return undefined
  if (tool === 'topics' || tool === 'reassign-partitions') return 'topics'

  const isUserFile =
    hasOption(args, 'add-config-file') && args.some((word) => /\busers?\b/.test(word))
  return isUserFile || args.some((word) => /SCRAM-SHA-/i.test(word)) ? 'users' : 'configs'
}
