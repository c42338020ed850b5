// The code that a default cluster does not run. The build moves each feature into a script that is
// loaded, synchronously, when other code first reads one of its exports. The sources import it as
// usual. See docs/decisions.md.

/** The handlers and the message tables of these API keys. */
function apis(...keys: readonly number[]): string {
  const prefixes = keys.map((key) => `${String(key).padStart(2, '0')}-*`)
  return `{broker/api,src/wire/messages}/{${prefixes.join()}}`
}

/** Globs of source files by feature. A file belongs to the first feature that matches it. */
export const OPTIONAL_CODE: Readonly<Record<string, readonly string[]>> = {
  coordinators: [
    'broker/coordinator/*',
    'broker/replica/partition-log-access.ts',
    'src/wire/coordinator-record.ts',
  ],
  groups: [
    apis(8, 9, 10, 11, 12, 13, 14, 15, 16, 42, 47),
    'broker/api/authorization/{group,offset}-rules.ts',
    'broker/api/shared/{committed-partitions,rebalance-protocols}.ts',
    'broker/group/!(group-config).ts',
    'broker/group/modern/*',
    'broker/inspect/group-members.ts',
    'src/wire/{embedded-protocol,records/group-coordinator}.ts',
  ],
  'consumer-groups': [apis(68, 69), 'broker/group/{assignors,consumer}/*'],
  'streams-groups': [apis(88, 89, 93), 'broker/group/streams/*'],
  'share-groups': [apis(76, 77, 90, 91, 92), 'broker/group/share/*'],
  'share-partitions': [
    apis(78, 79, 83, 84, 85, 86, 87),
    'broker/api/shared/share-*',
    'broker/node/share-services.ts',
    'broker/{share,share-coordinator}/*',
    'src/wire/{share-state,records/share-coordinator}.ts',
  ],
  transactions: [
    apis(24, 25, 26, 27, 28, 61, 65, 66),
    'broker/api/shared/transaction-errors.ts',
    'broker/log/end-marker.ts',
    'broker/transaction/*',
    'src/wire/records/transaction-coordinator.ts',
  ],
  security: [
    apis(17, 36, 38, 39, 40, 41, 50, 51),
    'broker/controller/scram-changes.ts',
    'broker/security/**',
    'broker/server/{certificate,sasl}-authenticator.ts',
  ],
  authorizer: [
    apis(29, 30, 31),
    'broker/api/authorization/denial-response.ts',
    'broker/api/shared/acl-request.ts',
    'broker/authorizer/!(authorizer-config).ts',
    'broker/controller/acl-changes.ts',
  ],
  quotas: [
    apis(48, 49),
    'broker/controller/{host-syntax,quota-changes}.ts',
    'broker/quota/{request-quota,token-bucket}.ts',
  ],
  telemetry: [apis(71, 72), 'broker/telemetry/{client-telemetry,telemetry-instance}.ts'],
  configs: [
    apis(32, 33, 44, 74),
    'broker/api/authorization/config-rules.ts',
    'broker/api/shared/config-preparation.ts',
    'broker/config/{config-documentation,documentation-file}.ts',
    'broker/controller/config-changes.ts',
  ],
  administration: [
    apis(20, 21, 34, 35, 37, 43, 45, 46, 55, 57, 60, 64, 70, 73, 75, 80, 81, 94),
    'broker/api/shared/quorum-target.ts',
    'broker/controller/{controller-registration,directory-assignment,feature-changes}.ts',
    'broker/controller/{partition-creation,reassignment,topic-deletion}.ts',
    'broker/controller/quorum/quorum-description.ts',
    'broker/log/timestamp-search.ts',
    'broker/replica/delayed-delete-records.ts',
    'broker/replica/log-manager/future-log.ts',
  ],
  failover: [
    apis(23, 54, 56),
    'broker/controller/{alter-partition,leader-election,partition-election}.ts',
    'broker/replica/epoch-lookup.ts',
    'broker/replica/follower/follower-{reset,truncation}.ts',
  ],
  'metadata-snapshots': [
    '{broker/api,src/wire/messages}/59-*',
    'broker/controller/quorum/{snapshot-server,take-snapshot}.ts',
    'broker/metadata/{image-records,snapshot-batches}.ts',
  ],
  'log-cleaner': [
    'broker/log/{batch-cleaner,cleanable,cleaned-transactions,log-compaction,offset-map}.ts',
  ],
  inspection: [
    'broker/inspect/{leader-logs,log-tail,node-metrics,node-status}.ts',
    'broker/log/log-state.ts',
  ],
  'older-releases': [
    'broker/config/release-*',
    'broker/release/release-{changes,table}.ts',
    'broker/server/version-refusal.ts',
  ],
  policy: ['broker/config/policy/!(policy-setting).ts'],
  'upgrade-check': ['broker/upgrade/*', 'fixture/watch/upgrade-log.ts'],
  'removed-versions': [
    'broker/api/legacy/*',
    'broker/controller/zookeeper-offsets.ts',
    'src/client/message-sets.ts',
    'src/wire/message-{conversion,set}.ts',
  ],
  compression: [
    'src/base/arm-atomics.ts',
    'src/wire/compression/{gzip,lz4*,output,snappy*,zlib-context,zstd}.ts',
  ],
  'crc-folding': ['src/base/crc-folding.ts'],
  'java-patterns': ['src/base/patterns/*'],

  // The fixture, its client and the real ports.
  advice: ['fixture/base/caller-names.ts'],
  tls: [
    'fixture/security/certificates.ts',
    'src/real/{key-stores,tls-client,tls-identity,tls-protocols,tls-server,tls-settings}.ts',
  ],
  logins: [
    'fixture/client/{cluster-acls,needed-acls}.ts',
    'fixture/cluster/stale-security.ts',
    'fixture/security/{acl-notation,cluster-security,common-name,scram-users,stored-security}.ts',
    'src/base/{jaas-config,jaas-file,kerberos-login,scram}.ts',
    'src/client/security/!(protocol-mismatch|secured-network).ts',
    'src/real/node-{jwks,token-endpoint}.ts',
  ],
  'data-directories': [
    'fixture/node/cluster-file.ts',
    'src/real/{data-directory,file-lock,lmdb-file-check,lmdb-files,remove-files,thread-pool}.ts',
  ],
  faults: [
    'fixture/faults/{cut,fault,fault-options,faulty-exchange,hit-count,idle-connections,request-observer,virtual-clock}.ts',
    'fixture/brokers/fenced-responses.ts',
    'broker/server/request-split.ts',
    'src/wire/partial-errors.ts',
  ],
  waits: [
    'fixture/check/check-options.ts',
    'fixture/connect/connector-probe.ts',
    'fixture/waits/{cluster-stability,group-lag,group-positions,wait-arguments}.ts',
    'fixture/watch/{event-kinds,filter-values}.ts',
  ],
  'cluster-changes': [
    'fixture/brokers/{maintenance,partition-probe,rebalances,replica-spread}.ts',
    'fixture/cluster/cluster-snapshot.ts',
  ],
  restrictions: ['broker/config/restriction-checks.ts', 'src/base/restrictions.ts'],
  'client-groups': [
    'src/base/java-hash-map.ts',
    'src/client/consumer/{assignors,classic-consumer-group,consumer-group,consumer-protocol}.ts',
    'src/client/consumer/{group-*,heartbeat-*,rebalance-steps,reconciling-*}.ts',
    'src/client/network/coordinator.ts',
    'src/client/producer/transaction-*',
    'src/client/{share,topic-log}/*',
  ],
  'client-admin': [
    'src/client/admin/!(admin|admin-channel|admin-topics).ts',
    'src/client/exception-classes.ts',
  ],
  'connect-support': [
    'node_modules/dot-properties/**',
    'platform/registry/**',
    'src/base/dates/*',
    'src/base/{config-validation,exact-json,json-limits,properties-text,record-json,redaction,request-guard,secret-syntax}.ts',
    'src/real/{basic-login,http-*,memory-budget,user-module}.ts',
  ],
}
