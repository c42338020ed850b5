import type { TopicPlan } from '../../simulator/plan/plan.ts'
import type { Stage } from '../../simulator/run/stage.ts'

/** A running cluster on which plans execute in real time. */
export interface LiveStage extends Stage {
  /** Creates the topics and waits until every partition has a leader and a full ISR. */
  prepare(topics: readonly TopicPlan[]): Promise<void>
  /** Calls `listener` when a crashed client restarts, so that its actor can be started again. */
  onClientStart(listener: (name: string) => void): void
  /** Describes the first node crash, failed restart or failed fault injection, if any. */
  readonly failure: string | null
  close(): Promise<void>
}
