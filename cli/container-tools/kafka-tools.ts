import {
  asSuperUser,
  BrokerUnreachable,
  consumeForever,
  defineProgram,
  hasAuthorizer,
  NO_AUTHORIZER,
  UnsupportedCall,
  type ClusterChange,
  type ProgramOutcome,
  type ContainerProgram,
  type ProgramCall,
} from '../../containers/programs/index.ts'
import { present } from '../../src/base/assert.ts'
import { messageOf } from '../../src/base/errors.ts'
import {
  hasOption,
  MISSING_SCRIPTS,
  resolveScript,
  SCRIPT_ALIASES,
  type ToolRun,
} from '../kafka-scripts.ts'
import { toolCommand, type ToolCommand, type ToolIo } from '../kafka-tool.ts'
import { inContainer } from './container-host.ts'
import { translateOldOptions } from './old-options.ts'

/** Only a tool that does all of its I/O through `toolHost` may be listed here. */
const TOOLS: Readonly<Record<string, () => Promise<ToolCommand>>> = {
  topics: async () => toolCommand((await import('../commands/topics.ts')).topicsTool),
  configs: async () => toolCommand((await import('../commands/configs.ts')).configsTool),
  acls: async () => toolCommand((await import('../commands/acls.ts')).aclsTool()),
  'console-producer': async () =>
    toolCommand((await import('../commands/console-producer.ts')).consoleProducerTool),
  'console-consumer': async () =>
    toolCommand((await import('../commands/console-consumer.ts')).consoleConsumerTool),
  'console-share-consumer': async () =>
    toolCommand((await import('../commands/console-share-consumer.ts')).consoleShareConsumerTool),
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
  'verifiable-producer': async () =>
    (await import('../commands/verifiable-producer.ts')).verifiableProducerCommand(),
  'verifiable-consumer': async () =>
    (await import('../commands/verifiable-consumer.ts')).verifiableConsumerCommand(),
}

const RUNNABLE_ALIASES = Object.entries(SCRIPT_ALIASES).filter(([, { tool }]) => tool in TOOLS)
/** The shell's own command starts the server of a ZooKeeper container. */
const MISSING = Object.keys(MISSING_SCRIPTS).filter((name) => name !== 'zookeeper-server-start')

export const KAFKA_TOOLS: Readonly<Record<string, ContainerProgram>> = Object.fromEntries([
  ...Object.keys(TOOLS).map((tool) => [`kafka-${tool}`, kafkaScript(tool)]),
  ...RUNNABLE_ALIASES.map(([name]) => [name, withDefaultRegistry(kafkaScript(name))]),
  ...MISSING.map((name) => [name, kafkaScript(name)]),
  ['kafka-run-class', kafkaScript('kafka-run-class')],
])

function kafkaScript(name: string): ContainerProgram {
  return defineProgram(async (call, outcome) => {
    const target = resolveScript(name, call.args)
    if ('tool' in target && target.tool in TOOLS) return runKafkaTool(call, target, outcome)

    const problem = 'problem' in target ? target.problem : `Kafkette cannot run ${target.tool} here`
    // An unknown class may change the cluster, so the script must not continue without it.
    if (name === 'kafka-run-class') throw new UnsupportedCall(problem)
    return call.skip(problem)
  })
}

/** Confluent's scripts add the default registry URL to a console tool's options. */
function withDefaultRegistry(program: ContainerProgram): ContainerProgram {
  return (call) =>
    program({ ...call, env: { ...call.env, SCHEMA_REGISTRY_URL: 'http://localhost:8081' } })
}

async function runKafkaTool(
  call: ProgramCall,
  given: ToolRun,
  outcome: ProgramOutcome,
): Promise<number> {
  if (given.tool.startsWith('verifiable-') && !hasOption(given.args, 'max-messages', 'help'))
    return call.skip(`kafka-${given.tool} would never exit without --max-messages`)

  outcome.change = changeOf(given)
  if (
    ['console-consumer', 'console-share-consumer'].includes(given.tool) &&
    call.isLive !== true &&
    !hasOption(given.args, 'max-messages', 'timeout-ms', 'help', 'version')
  ) {
    return consumeForever(call, `kafka-${given.tool}`)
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
