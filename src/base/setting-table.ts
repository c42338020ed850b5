export type SettingScope = 'broker' | 'topic' | 'group' | 'worker'

/** Settings that share a classification. */
export interface SettingRow {
  readonly scopes: readonly SettingScope[]
  /** `not applicable` settings tune a JVM or Kafka internal, and are accepted without a warning. */
  readonly support: 'implemented' | 'not applicable' | 'unsupported'
  /** Required unless the settings are implemented. */
  readonly reason?: string
  /** Separated by white space. `remote.*` covers the names with that prefix that no row lists. */
  readonly names: string
  /** Ignoring these unsupported settings would weaken security, so they stop start-up. */
  readonly isRejected?: true
  /** Values other than the default that already describe Kafkette's behaviour. */
  readonly accepted?: readonly string[]
  /** The setting that enables the feature. If it is true, its warning covers the whole row. */
  readonly enabledBy?: string
}

/**
 * The classification of every broker, topic, group and Connect worker setting. It drives the
 * warnings and docs/reference/settings.md, and a test compares it with the code.
 */
export const SETTING_TABLE: readonly SettingRow[] = [
  {
    scopes: ['broker'],
    support: 'implemented',
    names: `
      add.partitions.to.txn.retry.backoff.max.ms add.partitions.to.txn.retry.backoff.ms
      advertised.listeners allow.everyone.if.no.acl.found authorizer.class.name
      auto.create.topics.enable auto.leader.rebalance.enable broker.heartbeat.interval.ms broker.id
      broker.rack broker.session.timeout.ms compression.gzip.level compression.lz4.level
      compression.type compression.zstd.level config.providers
      connection.failed.authentication.delay.ms connections.max.idle.ms connections.max.reauth.ms
      controlled.shutdown.enable controller.listener.names
      controller.quorum.auto.join.enable controller.quorum.bootstrap.servers
      controller.quorum.election.backoff.max.ms controller.quorum.election.timeout.ms
      controller.quorum.fetch.timeout.ms controller.quorum.request.timeout.ms
      controller.quorum.retry.backoff.ms controller.quorum.voters controller.quota.window.num
      controller.quota.window.size.seconds cordoned.log.dirs default.replication.factor
      delete.topic.enable fetch.max.bytes follower.replication.throttled.rate
      group.consumer.assignment.interval.ms group.consumer.assignors
      group.consumer.heartbeat.interval.ms group.consumer.max.assignment.interval.ms
      group.consumer.max.heartbeat.interval.ms group.consumer.max.session.timeout.ms
      group.consumer.max.size group.consumer.migration.policy
      group.consumer.min.assignment.interval.ms group.consumer.min.heartbeat.interval.ms
      group.consumer.min.session.timeout.ms group.consumer.regex.refresh.interval.ms
      group.consumer.session.timeout.ms group.coordinator.rebalance.protocols
      group.initial.rebalance.delay.ms group.max.session.timeout.ms group.max.size
      group.min.session.timeout.ms group.share.assignment.interval.ms
      group.share.delivery.count.limit group.share.heartbeat.interval.ms
      group.share.initialize.retry.interval.ms group.share.max.assignment.interval.ms
      group.share.max.delivery.count.limit group.share.max.heartbeat.interval.ms
      group.share.max.partition.max.record.locks group.share.max.record.lock.duration.ms
      group.share.max.session.timeout.ms group.share.max.share.sessions group.share.max.size
      group.share.min.assignment.interval.ms group.share.min.delivery.count.limit
      group.share.min.heartbeat.interval.ms group.share.min.partition.max.record.locks
      group.share.min.record.lock.duration.ms group.share.min.session.timeout.ms
      group.share.partition.max.record.locks group.share.record.lock.duration.ms
      group.share.session.timeout.ms group.streams.assignment.interval.ms
      errors.deadletterqueue.auto.create.topics.enable errors.deadletterqueue.topic.name.prefix
      group.streams.acceptable.recovery.lag group.streams.max.warmup.replicas
      group.streams.min.task.offset.interval.ms group.streams.task.offset.interval.ms
      group.streams.rack.aware.assignment.tags group.streams.num.warmup.replicas
      group.streams.heartbeat.interval.ms group.streams.initial.rebalance.delay.ms
      group.streams.max.assignment.interval.ms group.streams.max.heartbeat.interval.ms
      group.streams.max.session.timeout.ms group.streams.max.size group.streams.max.standby.replicas
      group.streams.min.assignment.interval.ms group.streams.min.heartbeat.interval.ms
      group.streams.min.session.timeout.ms group.streams.num.standby.replicas
      group.streams.session.timeout.ms inter.broker.listener.name internal.metadata.log.segment.bytes
      kafkette.log.dir.names kafkette.log.levels kafkette.log.slice.bytes kafkette.protocol.version
      kafkette.auto.create.topics.wait.ms kafkette.oldest.protocol.version kafkette.policy kafkette.zookeeper.mode
      kafkette.provided.settings kafkette.quota.exempt.client.ids kafkette.quota.exempt.listeners
      leader.imbalance.check.interval.seconds leader.replication.throttled.rate
      listener.security.protocol.map listeners log.cleaner.backoff.ms
      log.cleaner.dedupe.buffer.size log.cleaner.delete.retention.ms log.cleaner.enable
      log.cleaner.io.buffer.load.factor log.cleaner.io.buffer.size
      log.cleaner.io.max.bytes.per.second log.cleaner.max.compaction.lag.ms
      log.cleaner.min.cleanable.ratio log.cleaner.min.compaction.lag.ms log.cleanup.policy log.dir
      log.dir.failure.timeout.ms log.dirs log.flush.interval.messages log.flush.interval.ms
      log.flush.scheduler.interval.ms log.index.interval.bytes log.index.size.max.bytes
      log.initial.task.delay.ms
      log.message.timestamp.after.max.ms log.message.timestamp.before.max.ms
      log.message.timestamp.type log.retention.bytes log.retention.check.interval.ms
      log.retention.hours log.retention.minutes log.retention.ms log.roll.hours
      log.roll.jitter.hours log.roll.jitter.ms log.roll.ms log.segment.bytes
      log.segment.delete.delay.ms max.connection.creation.rate max.connections
      max.connections.per.ip max.connections.per.ip.overrides max.decompressed.message.bytes
      max.incremental.fetch.session.cache.slots max.request.partition.size.limit message.max.bytes
      metadata.log.dir metadata.log.max.record.bytes.between.snapshots
      metadata.log.max.snapshot.interval.ms metadata.log.segment.bytes
      metadata.max.idle.interval.ms metadata.max.retention.bytes metadata.max.retention.ms
      min.insync.replicas node.id num.partitions offset.metadata.max.bytes
      offsets.commit.timeout.ms offsets.load.buffer.size offsets.retention.check.interval.ms
      offsets.retention.minutes offsets.topic.num.partitions offsets.topic.replication.factor
      offsets.topic.segment.bytes process.roles producer.id.expiration.check.interval.ms
      producer.id.expiration.ms queued.max.request.bytes quota.window.num quota.window.size.seconds
      replica.alter.log.dirs.io.max.bytes.per.second replica.fetch.backoff.ms
      replica.fetch.max.bytes replica.fetch.min.bytes replica.fetch.response.max.bytes
      replica.fetch.wait.max.ms replica.high.watermark.checkpoint.interval.ms
      replica.lag.time.max.ms replica.selector.class replica.socket.timeout.ms
      replication.quota.window.num replication.quota.window.size.seconds request.timeout.ms
      sasl.client.callback.handler.class sasl.enabled.mechanisms sasl.jaas.config
      sasl.kerberos.principal.to.local.rules sasl.kerberos.service.name
      sasl.login.callback.handler.class sasl.login.class sasl.login.connect.timeout.ms
      sasl.login.read.timeout.ms sasl.login.refresh.buffer.seconds
      sasl.login.refresh.min.period.seconds sasl.login.refresh.window.factor
      sasl.mechanism.controller.protocol sasl.mechanism.inter.broker.protocol
      sasl.oauthbearer.allow.unverified.audience sasl.oauthbearer.allow.unverified.issuer
      sasl.oauthbearer.assertion.algorithm sasl.oauthbearer.assertion.claim.aud
      sasl.oauthbearer.assertion.claim.exp.seconds sasl.oauthbearer.assertion.claim.iss
      sasl.oauthbearer.assertion.claim.jti.include sasl.oauthbearer.assertion.claim.nbf.seconds
      sasl.oauthbearer.assertion.claim.sub sasl.oauthbearer.assertion.file
      sasl.oauthbearer.assertion.private.key.file sasl.oauthbearer.assertion.private.key.passphrase
      sasl.oauthbearer.assertion.template.file
      sasl.oauthbearer.client.credentials.client.id
      sasl.oauthbearer.client.credentials.client.secret sasl.oauthbearer.clock.skew.seconds
      sasl.oauthbearer.expected.audience sasl.oauthbearer.expected.issuer
      sasl.oauthbearer.header.urlencode sasl.oauthbearer.jwks.endpoint.refresh.ms
      sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms
      sasl.oauthbearer.jwks.endpoint.retry.backoff.ms sasl.oauthbearer.jwks.endpoint.url
      sasl.oauthbearer.jwt.retriever.class sasl.oauthbearer.jwt.validator.class
      sasl.oauthbearer.scope sasl.oauthbearer.scope.claim.name sasl.oauthbearer.sub.claim.name
      sasl.oauthbearer.token.endpoint.url sasl.server.callback.handler.class
      sasl.server.max.receive.size security.inter.broker.protocol
      share.coordinator.cold.partition.snapshot.interval.ms share.coordinator.load.buffer.size
      share.coordinator.snapshot.update.records.per.snapshot share.coordinator.state.topic.min.isr
      share.coordinator.state.topic.num.partitions share.coordinator.state.topic.prune.interval.ms
      share.coordinator.state.topic.replication.factor share.coordinator.state.topic.segment.bytes
      share.coordinator.write.timeout.ms socket.request.max.bytes ssl.cipher.suites ssl.client.auth
      ssl.enabled.protocols ssl.endpoint.identification.algorithm ssl.key.password
      ssl.keystore.certificate.chain ssl.keystore.key ssl.keystore.location ssl.keystore.password
      ssl.keystore.type ssl.principal.mapping.rules ssl.protocol ssl.truststore.certificates
      ssl.truststore.location ssl.truststore.password ssl.truststore.type super.users
      telemetry.max.bytes transaction.abort.timed.out.transaction.cleanup.interval.ms
      transaction.max.timeout.ms transaction.partition.verification.enable
      transaction.remove.expired.transaction.cleanup.interval.ms
      transaction.state.log.load.buffer.size transaction.state.log.min.isr
      transaction.state.log.num.partitions transaction.state.log.replication.factor
      transaction.state.log.segment.bytes transactional.id.expiration.ms
      unclean.leader.election.enable unclean.leader.election.interval.ms`,
  },
  {
    scopes: ['topic'],
    support: 'implemented',
    names: `
      cleanup.policy compression.gzip.level compression.lz4.level compression.type
      compression.zstd.level delete.retention.ms file.delete.delay.ms flush.messages flush.ms
      errors.deadletterqueue.group.enable
      follower.replication.throttled.replicas index.interval.bytes internal.segment.bytes
      leader.replication.throttled.replicas max.compaction.lag.ms max.decompressed.message.bytes
      max.message.bytes message.timestamp.after.max.ms message.timestamp.before.max.ms
      message.timestamp.type min.cleanable.dirty.ratio min.compaction.lag.ms min.insync.replicas
      retention.bytes retention.ms segment.bytes segment.index.bytes segment.jitter.ms segment.ms
      unclean.leader.election.enable`,
  },
  {
    scopes: ['group'],
    support: 'implemented',
    names: `
      consumer.assignment.interval.ms consumer.heartbeat.interval.ms consumer.session.timeout.ms
      errors.deadletterqueue.copy.record.enable errors.deadletterqueue.topic.name
      share.assignment.interval.ms share.auto.offset.reset share.delivery.count.limit
      share.heartbeat.interval.ms share.isolation.level share.partition.max.record.locks
      share.record.lock.duration.ms share.renew.acknowledge.enable share.session.timeout.ms
      streams.acceptable.recovery.lag streams.assignment.interval.ms streams.heartbeat.interval.ms
      streams.num.warmup.replicas streams.rack.aware.assignment.tags streams.task.offset.interval.ms
      streams.initial.rebalance.delay.ms streams.num.standby.replicas streams.session.timeout.ms`,
  },
  {
    scopes: ['worker'],
    support: 'implemented',
    names: `
      access.control.allow.methods access.control.allow.origin admin.listeners bootstrap.servers
      client.id client.rack config.providers config.storage.replication.factor config.storage.topic
      connect.protocol connector.client.config.override.allowlist
      connector.client.config.override.policy default.api.timeout.ms exactly.once.source.support
      group.id header.converter header.converter.plugin.version heartbeat.interval.ms
      inter.worker.key.generation.algorithm inter.worker.key.size inter.worker.key.ttl.ms
      inter.worker.signature.algorithm inter.worker.verification.algorithms
      internal.topics.automatic.creation.enable key.converter
      key.converter.plugin.version listeners metadata.max.age.ms
      metadata.recovery.rebootstrap.trigger.ms metadata.recovery.strategy metrics.num.samples
      metrics.sample.window.ms offset.flush.interval.ms offset.flush.timeout.ms
      offset.storage.file.filename offset.storage.partitions offset.storage.replication.factor
      offset.storage.topic plugin.path rebalance.timeout.ms reconnect.backoff.max.ms
      reconnect.backoff.ms request.timeout.ms response.http.headers.config
      rest.advertised.host.name rest.advertised.listener rest.advertised.port
      rest.extension.classes retry.backoff.max.ms retry.backoff.ms
      sasl.client.callback.handler.class sasl.jaas.config sasl.kerberos.service.name
      sasl.login.callback.handler.class
      sasl.login.class sasl.login.connect.timeout.ms sasl.login.read.timeout.ms
      sasl.login.refresh.buffer.seconds sasl.login.refresh.min.period.seconds
      sasl.login.refresh.window.factor sasl.mechanism
      sasl.oauthbearer.assertion.algorithm sasl.oauthbearer.assertion.claim.aud
      sasl.oauthbearer.assertion.claim.exp.seconds sasl.oauthbearer.assertion.claim.iss
      sasl.oauthbearer.assertion.claim.jti.include sasl.oauthbearer.assertion.claim.nbf.seconds
      sasl.oauthbearer.assertion.claim.sub sasl.oauthbearer.assertion.file
      sasl.oauthbearer.assertion.private.key.file sasl.oauthbearer.assertion.private.key.passphrase
      sasl.oauthbearer.assertion.template.file
      sasl.oauthbearer.client.credentials.client.id
      sasl.oauthbearer.client.credentials.client.secret sasl.oauthbearer.header.urlencode
      sasl.oauthbearer.jwt.retriever.class sasl.oauthbearer.scope
      sasl.oauthbearer.token.endpoint.url scheduled.rebalance.max.delay.ms security.protocol
      session.timeout.ms socket.connection.setup.timeout.ms ssl.cipher.suites ssl.client.auth
      ssl.enabled.protocols ssl.endpoint.identification.algorithm ssl.key.password
      ssl.keystore.certificate.chain ssl.keystore.key ssl.keystore.location ssl.keystore.password
      ssl.keystore.type ssl.protocol ssl.truststore.certificates ssl.truststore.location
      ssl.truststore.password ssl.truststore.type status.storage.partitions
      status.storage.replication.factor status.storage.topic task.isolation kafkette.strict
      kafkette.allow.aws
      task.shutdown.graceful.timeout.ms topic.creation.enable topic.tracking.allow.reset
      topic.tracking.enable value.converter value.converter.plugin.version worker.sync.timeout.ms
      worker.unsync.backoff.ms`,
  },
  {
    scopes: ['broker'],
    support: 'not applicable',
    reason: 'A node runs on one event loop and has no thread pools or request queue.',
    names: `
      background.threads group.coordinator.background.threads group.coordinator.threads
      log.cleaner.threads num.io.threads num.network.threads num.recovery.threads.per.data.dir
      num.replica.alter.log.dirs.threads num.replica.fetchers queued.max.requests
      share.coordinator.threads group.consumer.assignor.offload.enable
      group.share.assignor.offload.enable group.streams.assignor.offload.enable`,
  },
  {
    scopes: ['group'],
    support: 'not applicable',
    reason: 'Assignors run on the event loop.',
    names: `
      consumer.assignor.offload.enable share.assignor.offload.enable
      streams.assignor.offload.enable`,
  },
  {
    scopes: ['broker'],
    support: 'not applicable',
    reason: 'Kafkette does not have the purge task or buffer cache that this setting tunes.',
    names: `
      delete.records.purgatory.purge.interval.requests fetch.purgatory.purge.interval.requests
      producer.purgatory.purge.interval.requests share.fetch.purgatory.purge.interval.requests
      group.coordinator.cached.buffer.max.bytes share.coordinator.cached.buffer.max.bytes`,
  },
  {
    scopes: ['broker'],
    support: 'not applicable',
    reason:
      'Only JMX and Java metrics reporters use this setting. Brokers serve Prometheus metrics.',
    names: `
      kafka.metrics.polling.interval.secs metrics.num.samples metrics.recording.level
      metrics.sample.window.ms`,
  },
  {
    scopes: ['worker'],
    support: 'not applicable',
    reason: 'Workers record every metric at both levels.',
    names: 'metrics.recording.level',
  },
  {
    scopes: ['worker'],
    support: 'not applicable',
    reason: 'Plugins are JavaScript modules, so there is no class path to scan.',
    names: 'plugin.discovery',
  },
  {
    scopes: ['broker', 'worker'],
    support: 'not applicable',
    reason: 'TLS comes from OpenSSL, which has no Java key manager or SecureRandom.',
    names: 'ssl.keymanager.algorithm ssl.secure.random.implementation',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason:
      'Java policy classes cannot be loaded; declare the rules in the "policy" option or in kafkette.policy.',
    names: 'alter.config.policy.class.name create.topic.policy.class.name',
    isRejected: true,
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Only the default principal builder is available; see ssl.principal.mapping.rules.',
    names: 'principal.builder.class',
    isRejected: true,
  },
  {
    scopes: ['broker', 'worker'],
    support: 'unsupported',
    reason: 'TLS comes from OpenSSL, and Java security providers cannot be loaded.',
    names: 'security.providers ssl.engine.factory.class ssl.provider ssl.trustmanager.algorithm',
    isRejected: true,
    accepted: [
      'org.apache.kafka.common.security.ssl.DefaultSslEngineFactory',
      'PKIX',
      'SunJSSE',
      'SunPKIX',
      'SunX509',
      'X.509',
      'X509',
    ],
  },
  {
    scopes: ['broker', 'worker'],
    support: 'unsupported',
    reason: 'A keytab is used again when a login needs a ticket. Renew a ticket cache with kinit.',
    names: `
      sasl.kerberos.kinit.cmd sasl.kerberos.min.time.before.relogin sasl.kerberos.ticket.renew.*`,
  },
  {
    scopes: ['broker', 'worker'],
    support: 'unsupported',
    reason: 'Token requests have no jitter or backoff of their own.',
    names: 'sasl.login.refresh.window.jitter sasl.login.retry.*',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Moves between log directories are throttled without a sampling window.',
    names: 'alter.log.dirs.replication.quota.*',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Delegation tokens are not implemented.',
    names: 'delegation.token.*',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Key stores are not updated dynamically.',
    names: 'ssl.allow.dn.changes ssl.allow.san.changes',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Controller listeners always start first, and the others start with the broker.',
    names: 'early.start.listeners',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Java plugins cannot be loaded; the built-in implementation is used.',
    names: `
      client.quota.callback.class group.share.assignors group.share.persister.class.name
      group.share.dlq.manager.class.name group.streams.assignors`,
  },
  {
    scopes: ['broker', 'worker'],
    support: 'unsupported',
    reason: 'Java metrics reporters cannot be loaded. Use the Prometheus endpoint.',
    names: 'metric.reporters',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Java metrics reporters cannot be loaded. Use the Prometheus endpoint.',
    names: 'kafka.metrics.reporters',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Tiered storage is not implemented, so all data stays local.',
    names: 'follower.fetch.last.tiered.offset.enable log.local.retention.* log.remote.* remote.*',
    enabledBy: 'remote.log.storage.system.enable',
  },
  {
    scopes: ['topic'],
    support: 'unsupported',
    reason:
      'Tiered storage is not implemented, so the data stays local until retention.ms or retention.bytes deletes it.',
    names: 'local.retention.* remote.*',
    enabledBy: 'remote.storage.enable',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason:
      'Java plugins cannot be loaded. Only org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin is built in.',
    names: 'group.streams.topology.description.plugin.class',
    accepted: ['org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin'],
  },
  {
    scopes: ['group'],
    support: 'unsupported',
    reason: 'Java plugins cannot be loaded; the sticky assignor is used.',
    names: 'streams.assignor.name',
    accepted: ['sticky'],
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Two-phase commit (KIP-939) is not implemented.',
    names: 'transaction.two.phase.commit.enable',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Unstable APIs and feature levels are not implemented.',
    names: 'unstable.*',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Segment files are not preallocated.',
    names: 'log.preallocate',
  },
  {
    scopes: ['topic'],
    support: 'unsupported',
    reason: 'Segment files are not preallocated.',
    names: 'preallocate',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Coordinators write uncompressed batches.',
    names: 'offsets.topic.compression.codec share.coordinator.state.topic.compression.codec',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Coordinators and the controller append without a linger time.',
    names: `
      controller.quorum.append.linger.ms group.coordinator.append.linger.ms
      share.coordinator.append.linger.ms`,
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'The metadata log uses fixed limits for this.',
    names: `
      controller.quorum.fetch.max.bytes controller.quorum.fetch.snapshot.max.bytes
      internal.metadata.delete.delay.millis internal.metadata.max.batch.size.in.bytes
      metadata.log.segment.ms`,
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'The controller does not log event durations.',
    names: 'controller.performance.*',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Checkpoints do not have this separate schedule.',
    names: 'log.flush.offset.checkpoint.interval.ms log.flush.start.offset.checkpoint.interval.ms',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'A starting node waits for the controller quorum without a time limit.',
    names: 'initial.broker.registration.timeout.ms server.max.startup.time.ms',
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Connections between nodes do not have this separate timeout.',
    names: `
      controller.socket.timeout.ms socket.connection.setup.timeout.max.ms
      socket.connection.setup.timeout.ms`,
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: 'Node cannot set TCP buffer sizes; the operating system chooses them.',
    names: `
      replica.socket.receive.buffer.bytes socket.receive.buffer.bytes socket.send.buffer.bytes`,
    accepted: ['-1'],
  },
  {
    scopes: ['worker'],
    support: 'unsupported',
    reason: 'Node cannot set TCP buffer sizes; the operating system chooses them.',
    names: 'receive.buffer.bytes send.buffer.bytes',
    accepted: ['-1'],
  },
  {
    scopes: ['broker'],
    support: 'unsupported',
    reason: "Listeners use Node's default backlog.",
    names: 'socket.listen.backlog.size',
  },
  {
    scopes: ['worker'],
    support: 'unsupported',
    reason: 'Clients connect to the addresses that Node resolves.',
    names: 'client.dns.lookup',
  },
  {
    scopes: ['worker'],
    support: 'unsupported',
    reason: 'Kafka Connect also ignores it.',
    names: 'bootstrap.resolve.timeout.ms',
  },
  {
    scopes: ['worker'],
    support: 'unsupported',
    reason: 'Clients do not send the expected cluster and node IDs when they connect.',
    names: 'metadata.cluster.check.enable',
    accepted: ['false'],
  },
  {
    scopes: ['worker'],
    support: 'unsupported',
    reason: 'Clients do not close idle connections.',
    names: 'connections.max.idle.ms',
  },
  {
    scopes: ['worker'],
    support: 'unsupported',
    reason: 'The connection timeout does not grow after a failure.',
    names: 'socket.connection.setup.timeout.max.ms',
  },
  {
    scopes: ['worker'],
    support: 'unsupported',
    reason: 'Admin clients retry until default.api.timeout.ms.',
    names: 'admin.retries',
  },
]
