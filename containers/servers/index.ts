// Plans and runs the servers of a Compose project.
export { diagnoseClusters } from './diagnose-clusters.ts'
export { idOf, type KafkaCluster } from './kafka-clusters.ts'
export {
  addressesOf,
  bootstrapServersOf,
  planProject,
  type ProjectPlan,
  type ServerOptions,
} from './plan.ts'
export type { ServerCalls, ServerNotice, ServerSpec } from './rest-process.ts'
export { RunningProject, type ProjectRunOptions } from './running-project.ts'
export type { Server, Skipped } from './servers.ts'
