import type { Command } from 'commander'
import type { KafkaTool, PlainTool } from './kafka-tool.ts'

type Load = () => Promise<Command>

/** Commands in help order. Each is loaded on demand, so a tool does not load the broker. */
export const COMMANDS: Readonly<Record<string, Readonly<Record<string, Load>>>> = {
  'Clusters and workers:': {
    start: async () => (await import('./commands/start.ts')).startCommand(),
    status: async () => (await import('./commands/status.ts')).statusCommand(),
    stop: async () => (await import('./commands/stop.ts')).stopCommand(),
    compose: async () => (await import('./commands/compose.ts')).composeCommand(),
    containers: async () => (await import('./commands/containers.ts')).containersCommand(),
    server: async () => (await import('./commands/server.ts')).serverCommand(),
    'server-stop': async () => (await import('./commands/server-stop.ts')).serverStopCommand(),
    storage: async () => (await import('./commands/storage.ts')).storageCommand(),
    connect: async () => (await import('./commands/connect.ts')).connectCommand(),
    'connect-standalone': async () =>
      (await import('./commands/connect-standalone.ts')).connectStandaloneCommand(),
    'connect-distributed': async () =>
      (await import('./commands/connect-distributed.ts')).connectDistributedCommand(),
    'connect-internal-topics': async () =>
      (await import('./commands/connect-internal-topics.ts')).connectInternalTopicsCommand(),
    'connect-mirror-maker': async () =>
      (await import('./commands/connect-mirror-maker.ts')).connectMirrorMakerCommand(),
    'mirror-maker': async () =>
      fromTool((await import('./commands/mirror-maker.ts')).mirrorMakerTool),
    'schema-registry': async () =>
      (await import('./commands/schema-registry.ts')).schemaRegistryCommand(),
  },
  'Records:': {
    'console-producer': async () =>
      fromTool((await import('./commands/console-producer.ts')).consoleProducerTool),
    'console-consumer': async () =>
      fromTool((await import('./commands/console-consumer.ts')).consoleConsumerTool),
    'verifiable-producer': async () =>
      (await import('./commands/verifiable-producer.ts')).verifiableProducerCommand(),
    'verifiable-consumer': async () =>
      (await import('./commands/verifiable-consumer.ts')).verifiableConsumerCommand(),
    'console-share-consumer': async () =>
      fromTool((await import('./commands/console-share-consumer.ts')).consoleShareConsumerTool),
    'get-offsets': async () => fromTool((await import('./commands/get-offsets.ts')).getOffsetsTool),
    'delete-records': async () =>
      fromTool((await import('./commands/delete-records.ts')).deleteRecordsTool),
    'dump-log': async () => fromTool((await import('./commands/dump-log.ts')).dumpLogTool),
  },
  'Topics and configs:': {
    topics: async () => fromTool((await import('./commands/topics.ts')).topicsTool),
    configs: async () => fromTool((await import('./commands/configs.ts')).configsTool),
    acls: async () => fromTool((await import('./commands/acls.ts')).aclsTool()),
    'client-metrics': async () =>
      fromTool((await import('./commands/client-metrics.ts')).clientMetricsTool),
  },
  'Groups and transactions:': {
    'consumer-groups': async () =>
      fromTool((await import('./commands/consumer-groups.ts')).consumerGroupsTool),
    'share-groups': async () =>
      fromTool((await import('./commands/share-groups.ts')).shareGroupsTool),
    'streams-groups': async () =>
      fromTool((await import('./commands/streams-groups.ts')).streamsGroupsTool),
    'streams-application-reset': async () =>
      fromTool(
        (await import('./commands/streams-application-reset.ts')).streamsApplicationResetTool,
      ),
    groups: async () => fromTool((await import('./commands/groups.ts')).groupsTool),
    transactions: async () => (await import('./commands/transactions.ts')).transactionsCommand(),
  },
  'Replicas and nodes:': {
    'reassign-partitions': async () =>
      fromTool((await import('./commands/reassign-partitions.ts')).reassignPartitionsTool),
    'leader-election': async () =>
      fromTool((await import('./commands/leader-election.ts')).leaderElectionTool),
    'log-dirs': async () => fromTool((await import('./commands/log-dirs.ts')).logDirsTool),
    cluster: async () => (await import('./commands/cluster.ts')).clusterCommand(),
    'metadata-quorum': async () =>
      (await import('./commands/metadata-quorum.ts')).metadataQuorumCommand(),
    features: async () => (await import('./commands/features.ts')).featuresCommand(),
    'broker-api-versions': async () =>
      fromTool((await import('./commands/broker-api-versions.ts')).brokerApiVersionsTool),
  },
  'Monitoring and teaching:': {
    demo: async () => (await import('./commands/demo.ts')).demoCommand(),
    exercise: async () => (await import('./commands/exercise.ts')).exerciseCommand(),
    'lag-monitor': async () => (await import('./commands/lag-monitor.ts')).lagMonitorCommand(),
  },
  'Failure testing:': {
    chaos: async () => (await import('./commands/chaos.ts')).chaosCommand(),
    init: async () => (await import('./commands/init.ts')).initCommand(),
    scenario: async () => (await import('./commands/scenario.ts')).scenarioCommand(),
  },
  'Benchmarks:': {
    bench: async () => (await import('./commands/bench.ts')).benchCommand(),
    'producer-perf-test': async () =>
      (await import('./commands/producer-perf-test.ts')).producerPerfTestCommand(),
    'consumer-perf-test': async () =>
      fromTool((await import('./commands/consumer-perf-test.ts')).consumerPerfTestTool),
    'e2e-latency': async () => fromTool((await import('./commands/e2e-latency.ts')).e2eLatencyTool),
  },
  'Help and shell integration:': {
    docs: async () => (await import('./commands/docs.ts')).docsCommand(),
    completion: async () => (await import('./commands/completion.ts')).completionCommand(),
  },
}

async function fromTool(tool: KafkaTool | PlainTool): Promise<Command> {
  return (await import('./kafka-tool.ts')).toolCommand(tool)
}
