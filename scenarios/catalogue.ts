import { exactlyOnceTransfer } from './exactly-once-transfer.ts'
import { bank } from './bank.ts'
import { zombieProducer } from './zombie-producer.ts'
import { delayedEndTxn } from './delayed-endtxn.ts'
import { hangingTransaction } from './hanging-transaction.ts'
import { coordinatorCrashInCommit } from './coordinator-crash-in-commit.ts'
import { readUncommittedVsCommitted } from './read-uncommitted-vs-committed.ts'
import { atMostVsAtLeast } from './at-most-vs-at-least.ts'
import { coordinatorFailover } from './coordinator-failover.ts'
import { poisonPill } from './poison-pill.ts'
import { zombieConsumer } from './zombie-consumer.ts'
import { followerFetch } from './follower-fetch.ts'
import { reassignUnderFire } from './reassign-under-fire.ts'
import { cooperative } from './cooperative.ts'
import { rebalanceBasic } from './rebalance-basic.ts'
import { rebalanceStorm } from './rebalance-storm.ts'
import { staticMembership } from './static-membership.ts'
import { crashEverywhere } from './crash-everywhere.ts'
import { asymmetricController } from './asymmetric-controller.ts'
import { snapshotCatchup } from './snapshot-catchup.ts'
import { voterDiskWiped } from './voter-disk-wiped.ts'
import { metadataLag } from './metadata-lag.ts'
import { controllerMajorityLoss } from './controller-majority-loss.ts'
import { connectRebalanceStorm } from './connect-rebalance-storm.ts'
import { connectRollingBounce } from './connect-rolling-bounce.ts'
import { eosSource } from './eos-source.ts'
import { connectZombieWorker } from './connect-zombie-worker.ts'
import { connectTaskThrows } from './connect-task-throws.ts'
import { connectTaskHangs } from './connect-task-hangs.ts'
import { connectDlq } from './connect-dlq.ts'
import { sinkOutage } from './sink-outage.ts'
import { connectConfigRace } from './connect-config-race.ts'
import { connectLeaderLoss } from './connect-leader-loss.ts'
import { pauseStopResume } from './pause-stop-resume.ts'
import { internalTopicTrouble } from './internal-topic-trouble.ts'
import { connectWorkerLoss } from './connect-worker-loss.ts'
import { consumerLag } from './consumer-lag.ts'
import { offsetReset } from './offset-reset.ts'
import { compactionWithTransactions } from './compaction-with-transactions.ts'
import { compaction } from './compaction.ts'
import { controllerFailover } from './controller-failover.ts'
import { deleteRecreateTopic } from './delete-recreate-topic.ts'
import { retention } from './retention.ts'
import { slowDisk } from './slow-disk.ts'
import { fsyncFails } from './fsync-fails.ts'
import { diskFull } from './disk-full.ts'
import { bitFlip } from './bit-flip.ts'
import { tornWrite } from './torn-write.ts'
import { clockJump } from './clock-jump.ts'
import { failoverClean } from './failover-clean.ts'
import { failover } from './failover.ts'
import { fastDoubleFailover } from './fast-double-failover.ts'
import { idempotenceAcrossFailover } from './idempotence-across-failover.ts'
import { isolatedLeader } from './isolated-leader.ts'
import { isrShrink } from './isr-shrink.ts'
import { kafkajsInTheBox } from './kafkajs-in-the-box.ts'
import type { Scenario } from './lib/scenario.ts'
import { lastReplicaStanding } from './last-replica-standing.ts'
import { logDirLoss } from './log-dir-loss.ts'
import { lostAck } from './lost-ack.ts'
import { minIsrBlock } from './min-isr-block.ts'
import { powerCutAll } from './power-cut-all.ts'
import { preferredLeaderStorm } from './preferred-leader-storm.ts'
import { reorderAttempt } from './reorder-attempt.ts'
import { rollingRestart } from './rolling-restart.ts'
import { soakSwarm } from './soak-swarm.ts'
import { splitBrainPrevention } from './split-brain-prevention.ts'
import { staleHw } from './stale-hw.ts'
import { uncleanElection } from './unclean-election.ts'
import { zombieLeader } from './zombie-leader.ts'

/** Every scenario that there is; a new one needs a line here. */
export const SCENARIOS: readonly Scenario[] = [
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
