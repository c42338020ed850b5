import { AcknowledgementsCheck } from './acknowledgements.ts'
import { BrokerEpochsCheck } from './broker-epochs.ts'
import { CommittedPrefixCheck } from './committed-prefix.ts'
import { ControllerResponsesCheck } from './controller-responses.ts'
import { CoordinatorDecisionsCheck } from './coordinator-decisions.ts'
import {
  CoordinatorReplayCheck,
  REPLAYED_GROUPS,
  REPLAYED_SHARES,
  REPLAYED_TRANSACTIONS,
} from './coordinator-replay.ts'
import { EqualityCheck } from './equality.ts'
import { GroupCommitsCheck } from './group-commits.ts'
import { GroupGenerationsCheck } from './group-generations.ts'
import { HighWatermarkCheck } from './high-watermark.ts'
import { IsrCompletenessCheck } from './isr-completeness.ts'
import { IsrSanityCheck } from './isr-sanity.ts'
import { LeadershipCheck } from './leadership.ts'
import { LogStartCheck } from './log-start.ts'
import { MetadataImagesCheck } from './metadata-images.ts'
import { MetadataSnapshotsCheck } from './metadata-snapshots.ts'
import { MetadataWatch } from './metadata-watch.ts'
import { PartitionDecisionsCheck } from './partition-decisions.ts'
import { ProducerFencingCheck } from './producer-fencing.ts'
import { ProducerReplayCheck } from './producer-replay.ts'
import { ProducerSessionsCheck } from './producer-sessions.ts'
import { QuorumCommitsCheck } from './quorum-commits.ts'
import { QuorumElectionsCheck } from './quorum-elections.ts'
import { QuorumVotersCheck } from './quorum-voters.ts'
import { RebuiltStateCheck } from './rebuilt-state.ts'
import { ReplicaWatch } from './replica-watch.ts'
import { ReplicationFencingCheck } from './replication-fencing.ts'
import type { CheckedCluster, StateCheck, StateReport } from './state-check.ts'
import { TruncationCheck } from './truncation.ts'

/**
 * Creates the state checks for one run. Call each hook on the checks in this order: the watches
 * must see a change before the checks that depend on them, and the metadata watch comes first.
 */
export function createStateChecks(state: CheckedCluster, report: StateReport): StateCheck[] {
  const elections = new QuorumElectionsCheck(state, report)
  const metadata = new MetadataWatch(state, report)
  const replicas = new ReplicaWatch(state, report)
  // These are notified by the watches in the order of construction.
  const isr = new IsrSanityCheck(metadata, replicas)
  const highWatermarks = new HighWatermarkCheck(replicas, metadata)
  replicas.observe(new TruncationCheck(replicas))
  const leadership = new LeadershipCheck(replicas)
  replicas.observe(new ProducerSessionsCheck(replicas))
  const partitionDecisions = new PartitionDecisionsCheck(replicas)
  const coordinatorDecisions = new CoordinatorDecisionsCheck(replicas)
  replicas.observe(new LogStartCheck(replicas))
  return [
    elections,
    metadata,
    // Precedes the replica watch, so that the model still has the previous high watermark.
    highWatermarks,
    replicas,
    new QuorumVotersCheck(metadata),
    new QuorumCommitsCheck(metadata, elections),
    new ControllerResponsesCheck(replicas, metadata),
    isr,
    new IsrCompletenessCheck(metadata, replicas),
    new BrokerEpochsCheck(metadata),
    new MetadataImagesCheck(metadata),
    new MetadataSnapshotsCheck(metadata),
    leadership,
    new ReplicationFencingCheck(replicas),
    new CommittedPrefixCheck(replicas),
    new ProducerReplayCheck(replicas),
    new AcknowledgementsCheck(replicas, highWatermarks),
    new GroupGenerationsCheck(replicas, metadata),
    new GroupCommitsCheck(state, report),
    new CoordinatorReplayCheck(replicas, REPLAYED_GROUPS),
    partitionDecisions,
    coordinatorDecisions,
    new ProducerFencingCheck(state, report),
    new CoordinatorReplayCheck(replicas, REPLAYED_TRANSACTIONS),
    new CoordinatorReplayCheck(replicas, REPLAYED_SHARES),
    new EqualityCheck(replicas, metadata),
    new RebuiltStateCheck(replicas),
  ]
}
