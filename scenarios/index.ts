/**
 * Runs your application against a cluster under faults, and checks what it delivers.
 *
 * @module kafkette/scenario
 */
export { defineScenario } from './application/validate.ts'
export { assertScenario, runScenario, type RunOptions } from './application/run-scenario.ts'
export { randomFaults, type RandomFaultKind } from './application/random-faults.ts'
export { formatReport } from './application/report-text.ts'
export { formatJUnit } from './application/report-junit.ts'
export { CONTROLLER, coordinatorOf, followerOf, leaderOf, otherController } from './lib/targets.ts'
export type { Cluster } from '../fixture/index.ts'
export type * from './application/scenario.ts'
export type * from './application/report.ts'
