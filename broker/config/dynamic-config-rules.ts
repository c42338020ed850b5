/**
 * The broker configs that can change at run time (KIP-226), as reported by Apache Kafka 4.4 in the
 * read-only flag of DescribeConfigs and in IncrementalAlterConfigs errors.
 */

import type { Release } from '../release/release.ts'
import { splitSettingName } from './setting-checks.ts'

/** Settable per broker or cluster-wide. */
const CLUSTER_WIDE: ReadonlySet<string> = new Set([
  'background.threads',
  'compression.gzip.level',
  'compression.lz4.level',
  'compression.type',
  'compression.zstd.level',
  'config.providers',
  'errors.deadletterqueue.auto.create.topics.enable',
  'errors.deadletterqueue.topic.name.prefix',
  'follower.fetch.last.tiered.offset.enable',
  'group.consumer.assignment.interval.ms',
  'group.consumer.assignor.offload.enable',
  'group.coordinator.cached.buffer.max.bytes',
  'group.share.assignment.interval.ms',
  'group.share.assignor.offload.enable',
  'group.streams.assignment.interval.ms',
  'group.streams.assignor.offload.enable',
  'log.cleaner.backoff.ms',
  'log.cleaner.dedupe.buffer.size',
  'log.cleaner.delete.retention.ms',
  'log.cleaner.io.buffer.load.factor',
  'log.cleaner.io.buffer.size',
  'log.cleaner.io.max.bytes.per.second',
  'log.cleaner.max.compaction.lag.ms',
  'log.cleaner.min.cleanable.ratio',
  'log.cleaner.min.compaction.lag.ms',
  'log.cleaner.threads',
  'log.cleanup.policy',
  'log.flush.interval.messages',
  'log.flush.interval.ms',
  'log.index.interval.bytes',
  'log.index.size.max.bytes',
  'log.local.retention.bytes',
  'log.local.retention.ms',
  'log.message.timestamp.after.max.ms',
  'log.message.timestamp.before.max.ms',
  'log.message.timestamp.type',
  'log.preallocate',
  'log.retention.bytes',
  'log.retention.ms',
  'log.roll.jitter.ms',
  'log.roll.ms',
  'log.segment.bytes',
  'log.segment.delete.delay.ms',
  'max.connection.creation.rate',
  'max.connections',
  'max.connections.per.ip',
  'max.connections.per.ip.overrides',
  'message.max.bytes',
  'metric.reporters',
  'min.insync.replicas',
  'num.io.threads',
  'num.network.threads',
  'num.recovery.threads.per.data.dir',
  'num.replica.fetchers',
  'producer.id.expiration.ms',
  'remote.fetch.max.wait.ms',
  'remote.list.offsets.request.timeout.ms',
  'remote.log.index.file.cache.total.size.bytes',
  'remote.log.manager.copier.thread.pool.size',
  'remote.log.manager.copy.max.bytes.per.second',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.fetch.max.bytes.per.second',
  'remote.log.manager.follower.thread.pool.size',
  'remote.log.reader.threads',
  'share.coordinator.cached.buffer.max.bytes',
  'transaction.partition.verification.enable',
  'unclean.leader.election.enable',
  'log.remote.copy.lag.bytes',
  'log.remote.copy.lag.ms',
  'max.decompressed.message.bytes',
])

/** Settable only per broker. */
const PER_BROKER: ReadonlySet<string> = new Set([
  'cordoned.log.dirs',
  'listener.security.protocol.map',
  'listeners',
  'principal.builder.class',
  'sasl.enabled.mechanisms',
  'sasl.jaas.config',
  'sasl.kerberos.kinit.cmd',
  'sasl.kerberos.min.time.before.relogin',
  'sasl.kerberos.principal.to.local.rules',
  'sasl.kerberos.service.name',
  'sasl.kerberos.ticket.renew.jitter',
  'sasl.kerberos.ticket.renew.window.factor',
  'sasl.login.refresh.buffer.seconds',
  'sasl.login.refresh.min.period.seconds',
  'sasl.login.refresh.window.factor',
  'sasl.login.refresh.window.jitter',
  'sasl.mechanism.inter.broker.protocol',
  'ssl.cipher.suites',
  'ssl.client.auth',
  'ssl.enabled.protocols',
  'ssl.endpoint.identification.algorithm',
  'ssl.keymanager.algorithm',
  'ssl.protocol',
  'ssl.provider',
  'ssl.secure.random.implementation',
  'ssl.trustmanager.algorithm',
])

/** Settable only per broker and with a listener prefix. */
const PER_LISTENER: ReadonlySet<string> = new Set([
  'ssl.engine.factory.class',
  'ssl.key.password',
  'ssl.keystore.certificate.chain',
  'ssl.keystore.key',
  'ssl.keystore.location',
  'ssl.keystore.password',
  'ssl.keystore.type',
  'ssl.truststore.certificates',
  'ssl.truststore.location',
  'ssl.truststore.password',
  'ssl.truststore.type',
])

/** Listeners, with their TLS and SASL settings, are built before the metadata log is read. */
const READ_AT_STARTUP =
  /^(ssl\.|sasl\.|config\.providers|((advertised\.)?listeners|listener\.security\.protocol\.map|principal\.builder\.class|connections\.max\.reauth\.ms|super\.users|allow\.everyone\.if\.no\.acl\.found)$)/

const LISTENER_PREFIX = /^listener\.name\.[^.]+\.(.+)$/

/** Strips the listener prefix, if there is one. */
export function baseSettingOf(name: string): string {
  return LISTENER_PREFIX.exec(name)?.[1] ?? name
}

/** Whether the config can be changed at run time. */
export function isDynamic(name: string, { table }: Release): boolean {
  const base = baseSettingOf(name)
  const row = table?.broker[base]
  if (row !== undefined) return row !== null && row.updateMode !== 'read-only'

  return CLUSTER_WIDE.has(base) || PER_BROKER.has(base) || PER_LISTENER.has(base)
}

/** Whether the config may be set as a cluster-wide default. */
export function isClusterWide(name: string, { table }: Release): boolean {
  const row = table?.broker[name]
  if (row !== undefined) return row?.updateMode === 'cluster-wide'

  return CLUSTER_WIDE.has(name)
}

/** Whether Kafkette takes the config only from a node's properties, although Kafka may update it. */
export function isReadAtStartup(name: string): boolean {
  return READ_AT_STARTUP.test(splitSettingName(name).base)
}

/** Whether the config requires a listener prefix and has none. */
export function lacksListener(name: string): boolean {
  return PER_LISTENER.has(name)
}
