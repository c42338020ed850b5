import { ConfigError } from '../../../src/base/errors.ts'
import { usesKafkajs } from '../plan/client-names.ts'
import type { KafkajsProgramPlan, WorkloadPlan } from '../plan/workload-plan.ts'
import type { Actor } from '../run/backend.ts'
import { AdminIncarnation } from './admin-actor.ts'
import { createConnectActor } from './connect/connect-actor.ts'
import { createConnectGroupActors } from './connect/connect-group-actor.ts'
import { CopierIncarnation } from './transactions/copier-actor.ts'
import { createGroupActors } from './group/group-actor.ts'
import { createLagWatcherActor } from './group/lag-watcher-actor.ts'
import { createOffsetResetActor } from './group/offset-reset-actor.ts'
import { OffsetsWatcherIncarnation } from './consumer/offsets-watcher-actor.ts'
import { createProducerActor } from './producer/producer-actor.ts'
import { ReaderIncarnation } from './consumer/reader-actor.ts'
import { createShareGroupActors } from './group/share-group-actor.ts'
import { createTransactionalActor } from './transactions/transactional-actor.ts'
import { VoterChangerIncarnation } from './voter-changer.ts'
import { createActor, type WorkloadContext } from './workload-actor.ts'

export interface CreateActorsContext extends WorkloadContext {
  /** Injected because the kafkajs sandbox is not part of the core. */
  readonly createKafkajs?: (plan: KafkajsProgramPlan, context: WorkloadContext) => Actor
}

/** Creates the clients of one workload entry. Each runs on its own machine, named after it. */
export function createActors(plan: WorkloadPlan, context: CreateActorsContext): readonly Actor[] {
  if (usesKafkajs(plan)) {
    if (context.createKafkajs === undefined) {
      throw new ConfigError(
        `workload "${plan.name}" uses kafkajs, which is not available in this run`,
      )
    }
    return [context.createKafkajs(plan, context)]
  }
  switch (plan.kind) {
    case 'producer':
      return [createProducerActor(plan, context)]
    case 'reader':
      return [createActor(plan, context, ReaderIncarnation)]
    case 'offsets-watcher':
      return [createActor(plan, context, OffsetsWatcherIncarnation)]
    case 'group':
      return createGroupActors(plan, context)
    case 'share-group':
      return createShareGroupActors(plan, context)
    case 'lag-watcher':
      return [createLagWatcherActor(plan, context)]
    case 'offset-reset':
      return [createOffsetResetActor(plan, context)]
    case 'admin':
      return [createActor(plan, context, AdminIncarnation)]
    case 'voter-changer':
      return [createActor(plan, context, VoterChangerIncarnation)]
    case 'connect':
      return [createConnectActor(plan, context)]
    case 'connect-group':
      return createConnectGroupActors(plan, context)
    case 'transactional':
      return [createTransactionalActor(plan, context)]
    case 'copier':
      return [createActor(plan, context, CopierIncarnation)]
  }
}
