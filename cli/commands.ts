import type { Command } from 'commander'

type Load = () => Promise<Command>

/** Commands in help order. Each is loaded on demand, so a tool does not load the broker. */
export const COMMANDS: Readonly<Record<string, Readonly<Record<string, Load>>>> = {
  'Clusters and workers:': {
    start: async () => (await import('./commands/start.ts')).startCommand(),
    server: async () => (await import('./commands/server.ts')).serverCommand(),
    storage: async () => (await import('./commands/storage.ts')).storageCommand(),
    'connect-standalone': async () =>
      (await import('./commands/connect-standalone.ts')).connectStandaloneCommand(),
    'connect-distributed': async () =>
      (await import('./commands/connect-distributed.ts')).connectDistributedCommand(),
    'connect-mirror-maker': async () =>
      (await import('./commands/connect-mirror-maker.ts')).connectMirrorMakerCommand(),
    'mirror-maker': async () => (await import('./commands/mirror-maker.ts')).mirrorMakerCommand(),
    'schema-registry': async () =>
      (await import('./commands/schema-registry.ts')).schemaRegistryCommand(),
  },
  'Records:': {
    'console-producer': async () =>
      (await import('./commands/console-producer.ts')).consoleProducerCommand(),
    'console-consumer': async () =>
      (await import('./commands/console-consumer.ts')).consoleConsumerCommand(),
    'get-offsets': async () => (await import('./commands/get-offsets.ts')).getOffsetsCommand(),
    'delete-records': async () =>
      (await import('./commands/delete-records.ts')).deleteRecordsCommand(),
    'dump-log': async () => (await import('./commands/dump-log.ts')).dumpLogCommand(),
  },
  'Topics and configs:': {
    topics: async () => (await import('./commands/topics.ts')).topicsCommand(),
    configs: async () => (await import('./commands/configs.ts')).configsCommand(),
    acls: async () => (await import('./commands/acls.ts')).aclsCommand(),
    'client-metrics': async () =>
      (await import('./commands/client-metrics.ts')).clientMetricsCommand(),
  },
  'Groups and transactions:': {
    'consumer-groups': async () =>
      (await import('./commands/consumer-groups.ts')).consumerGroupsCommand(),
    'share-groups': async () => (await import('./commands/share-groups.ts')).shareGroupsCommand(),
    'streams-groups': async () =>
      (await import('./commands/streams-groups.ts')).streamsGroupsCommand(),
    'streams-application-reset': async () =>
      (await import('./commands/streams-application-reset.ts')).streamsApplicationResetCommand(),
    groups: async () => (await import('./commands/groups.ts')).groupsCommand(),
    transactions: async () => (await import('./commands/transactions.ts')).transactionsCommand(),
  },
  'Replicas and nodes:': {
    'reassign-partitions': async () =>
      (await import('./commands/reassign-partitions.ts')).reassignPartitionsCommand(),
    'leader-election': async () =>
      (await import('./commands/leader-election.ts')).leaderElectionCommand(),
    'log-dirs': async () => (await import('./commands/log-dirs.ts')).logDirsCommand(),
    cluster: async () => (await import('./commands/cluster.ts')).clusterCommand(),
    'metadata-quorum': async () =>
      (await import('./commands/metadata-quorum.ts')).metadataQuorumCommand(),
    features: async () => (await import('./commands/features.ts')).featuresCommand(),
    'broker-api-versions': async () =>
      (await import('./commands/broker-api-versions.ts')).brokerApiVersionsCommand(),
  },
  'Monitoring and teaching:': {
    demo: async () => (await import('./commands/demo.ts')).demoCommand(),
    'lag-monitor': async () => (await import('./commands/lag-monitor.ts')).lagMonitorCommand(),
  },
  'Failure testing:': {
    chaos: async () => (await import('./commands/chaos.ts')).chaosCommand(),
    scenario: async () => (await import('./commands/scenario.ts')).scenarioCommand(),
  },
  'Benchmarks:': {
    bench: async () => (await import('./commands/bench.ts')).benchCommand(),
    'producer-perf-test': async () =>
      (await import('./commands/producer-perf-test.ts')).producerPerfTestCommand(),
    'consumer-perf-test': async () =>
      (await import('./commands/consumer-perf-test.ts')).consumerPerfTestCommand(),
    'e2e-latency': async () => (await import('./commands/e2e-latency.ts')).e2eLatencyCommand(),
  },
  'Help and shell integration:': {
    docs: async () => (await import('./commands/docs.ts')).docsCommand(),
    completion: async () => (await import('./commands/completion.ts')).completionCommand(),
  },
}
