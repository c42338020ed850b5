export type { GroupStatus } from './evaluator.ts'
export { LagMonitor } from './lag-monitor.ts'
export type { LagMonitorOptions } from './settings.ts'
