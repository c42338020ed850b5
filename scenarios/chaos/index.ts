/**
 * Runs your application against a cluster under faults, and checks what it delivers.
 *
 * @module kafkette/scenario
 */
export { defineScenario } from './validate.ts'
export { assertScenario, runScenario, type RunOptions } from './run-scenario.ts'
export { assertSimulation } from './simulation/assert-simulation.ts'
export type * from './simulation/simulation-options.ts'
export { productionFaults, type ProductionFaultOptions } from './faults/production-faults.ts'
export { connectorFaults, type ConnectorFaultOptions } from './faults/connector-faults.ts'
export { connectorScenario, type ConnectorScenarioOptions } from './connect/connector-scenario.ts'
export { composeSettings, type ComposeOptions } from './compose/compose-settings.ts'
export type { ComposeSettings } from './compose/adopt-project.ts'
export type { FaultKind, MaintenanceKind } from './faults/fault-kinds.ts'
export { randomFaults, type RandomFaultKind } from './faults/random-faults.ts'
export { readRecordsFile } from './input/records-file.ts'
export { formatReport } from './report-text.ts'
export { formatJUnit } from './report-junit.ts'
export {
  CONTROLLER,
  coordinatorOf,
  followerOf,
  leaderOf,
  otherController,
} from '../../failures/faults/selectors.ts'
export type { KafketteErrorCode } from '../../src/base/code-table.ts'
export {
  compareRecords,
  type CompareOptions,
  type RecordComparison,
  type RecordGroup,
} from '../../src/base/compare-records.ts'
export type { Cluster } from '../../fixture/index.ts'
export type * from './scenario.ts'
export type * from './report.ts'
