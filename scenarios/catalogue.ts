import { exactlyOnceTransfer } from './transactions/exactly-once-transfer.ts'
import { bank } from './transactions/bank.ts'
import { zombieProducer } from './transactions/zombie-producer.ts'
import { delayedEndTxn } from './transactions/delayed-endtxn.ts'
import { hangingTransaction } from './transactions/hanging-transaction.ts'
import { coordinatorCrashInCommit } from './transactions/coordinator-crash-in-commit.ts'
import { readUncommittedVsCommitted } from './transactions/read-uncommitted-vs-committed.ts'
import { atMostVsAtLeast } from './groups/at-most-vs-at-least.ts'
import { coordinatorFailover } from './groups/coordinator-failover.ts'
import { poisonPill } from './groups/poison-pill.ts'
import { zombieConsumer } from './groups/zombie-consumer.ts'
import { followerFetch } from './replication/follower-fetch.ts'
import { reassignUnderFire } from './replication/reassign-under-fire.ts'
import { cooperative } from './groups/cooperative.ts'
import { rebalanceBasic } from './groups/rebalance-basic.ts'
import { rebalanceStorm } from './groups/rebalance-storm.ts'
import { staticMembership } from './groups/static-membership.ts'
import { crashEverywhere } from './storage/crash-everywhere.ts'
import { asymmetricController } from './quorum/asymmetric-controller.ts'
import { snapshotCatchup } from './quorum/snapshot-catchup.ts'
import { voterDiskWiped } from './quorum/voter-disk-wiped.ts'
import { metadataLag } from './quorum/metadata-lag.ts'
import { controllerMajorityLoss } from './quorum/controller-majority-loss.ts'
import { connectRebalanceStorm } from './connect/connect-rebalance-storm.ts'
import { connectRollingBounce } from './connect/connect-rolling-bounce.ts'
import { eosSource } from './connect/eos-source.ts'
import { connectZombieWorker } from './connect/connect-zombie-worker.ts'
import { connectTaskThrows } from './connect/connect-task-throws.ts'
import { connectTaskHangs } from './connect/connect-task-hangs.ts'
import { connectDlq } from './connect/connect-dlq.ts'
import { sinkOutage } from './connect/sink-outage.ts'
import { connectConfigRace } from './connect/connect-config-race.ts'
import { connectLeaderLoss } from './connect/connect-leader-loss.ts'
import { pauseStopResume } from './connect/pause-stop-resume.ts'
import { internalTopicTrouble } from './connect/internal-topic-trouble.ts'
import { connectWorkerLoss } from './connect/connect-worker-loss.ts'
import { consumerLag } from './groups/consumer-lag.ts'
import { offsetReset } from './groups/offset-reset.ts'
import { compactionWithTransactions } from './storage/compaction-with-transactions.ts'
import { compaction } from './storage/compaction.ts'
import { controllerFailover } from './quorum/controller-failover.ts'
import { deleteRecreateTopic } from './storage/delete-recreate-topic.ts'
import { retention } from './storage/retention.ts'
import { slowDisk } from './storage/slow-disk.ts'
import { fsyncFails } from './storage/fsync-fails.ts'
import { diskFull } from './storage/disk-full.ts'
import { bitFlip } from './storage/bit-flip.ts'
import { tornWrite } from './storage/torn-write.ts'
import { clockJump } from './replication/clock-jump.ts'
import { failoverClean } from './replication/failover-clean.ts'
import { failover } from './replication/failover.ts'
import { fastDoubleFailover } from './replication/fast-double-failover.ts'
import { idempotenceAcrossFailover } from './replication/idempotence-across-failover.ts'
import { isolatedLeader } from './replication/isolated-leader.ts'
import { isrShrink } from './replication/isr-shrink.ts'
import { kafkajsInTheBox } from './replication/kafkajs-in-the-box.ts'
import type { CatalogueEntry, PlanScenario } from './lib/scenario.ts'
import { lastReplicaStanding } from './replication/last-replica-standing.ts'
import { logDirLoss } from './storage/log-dir-loss.ts'
import { lostAck } from './replication/lost-ack.ts'
import { minIsrBlock } from './replication/min-isr-block.ts'
import { powerCutAll } from './storage/power-cut-all.ts'
import { preferredLeaderStorm } from './replication/preferred-leader-storm.ts'
import { reorderAttempt } from './replication/reorder-attempt.ts'
import { rollingRestart } from './replication/rolling-restart.ts'
import { soakSwarm } from './replication/soak-swarm.ts'
import { splitBrainPrevention } from './replication/split-brain-prevention.ts'
import { staleHw } from './replication/stale-hw.ts'
import { uncleanElection } from './replication/unclean-election.ts'
import { zombieLeader } from './replication/zombie-leader.ts'
import { PROGRAMS } from './programs.ts'

/** Register new plans here. */
export const PLANS: readonly PlanScenario[] = [
  failover,
  minIsrBlock,
  zombieLeader,
  failoverClean,
  isrShrink,
  uncleanElection,
  lastReplicaStanding,
  isolatedLeader,
  splitBrainPrevention,
  fastDoubleFailover,
  staleHw,
  rollingRestart,
  preferredLeaderStorm,
  lostAck,
  reorderAttempt,
  idempotenceAcrossFailover,
  powerCutAll,
  clockJump,
  soakSwarm,
  kafkajsInTheBox,
  tornWrite,
  bitFlip,
  diskFull,
  fsyncFails,
  slowDisk,
  logDirLoss,
  compaction,
  compactionWithTransactions,
  retention,
  deleteRecreateTopic,
  controllerFailover,
  controllerMajorityLoss,
  metadataLag,
  voterDiskWiped,
  asymmetricController,
  snapshotCatchup,
  crashEverywhere,
  exactlyOnceTransfer,
  bank,
  zombieProducer,
  delayedEndTxn,
  hangingTransaction,
  coordinatorCrashInCommit,
  readUncommittedVsCommitted,
  consumerLag,
  offsetReset,
  rebalanceBasic,
  rebalanceStorm,
  cooperative,
  staticMembership,
  zombieConsumer,
  coordinatorFailover,
  poisonPill,
  atMostVsAtLeast,
  reassignUnderFire,
  followerFetch,
  connectWorkerLoss,
  connectRollingBounce,
  eosSource,
  connectZombieWorker,
  connectTaskThrows,
  connectTaskHangs,
  connectDlq,
  sinkOutage,
  connectConfigRace,
  connectLeaderLoss,
  pauseStopResume,
  internalTopicTrouble,
  connectRebalanceStorm,
]

export const SCENARIOS: readonly CatalogueEntry[] = [...PLANS, ...PROGRAMS]
