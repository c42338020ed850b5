// What the commands and the service benchmark use besides the public API in index.ts.
export { reportResults, type RunOutcome, type RunResult } from './app-outcome.ts'
export { runApp, type AppRunOptions, type DrivenRun } from './app-run.ts'
export { learnBaseline, type LearnedBaseline } from './baseline.ts'
export type {
  ProjectConfigs,
  DescribeCalls,
  ProjectQuery,
  ProjectState,
  ProjectTopic,
} from './compose/project-state.ts'
export { checkDatabaseUrl } from './database/open-database.ts'
export { EarlierState } from './earlier-state.ts'
export { mainOptions, RunEnvironment } from './environment.ts'
export { isSameAddress, joinAddress, splitAddress } from './external/dependency-address.ts'
export { describeRedirection } from './external/dependency-use.ts'
export {
  findEngine,
  placeholdersOf,
  portVariableOf,
  redirectDatabase,
} from './external/dependency-variables.ts'
export { ExternalEnvironment } from './external-environment.ts'
export { checkedFaults } from './faults/production-faults.ts'
export { groupsOf, type MemberReading } from './history/reading.ts'
export { matchesTopic } from './history/topic-use.ts'
export { learnService } from './learn/learn-service.ts'
export { inPartition, isGenerated } from './input/input-records.ts'
export { toTemplate } from './input/sample-record.ts'
export type { WorkloadFeed } from './input/workload-feed.ts'
export {
  describeViolation,
  formatControl,
  formatEntry,
  formatMistakes,
  formatNext,
} from './report-text.ts'
export type { NextCommand, ViolationGroup } from './report.ts'
export { createViewer } from './run-scenario.ts'
export { DATABASE } from './scenario-fields.ts'
export { checkReleaseSupports } from './scenario-release.ts'
export type { Scenario } from './scenario.ts'
export {
  changesOf,
  MAY_NEED_RECORDS,
  REAL_TIME,
  SetupError,
  type CommandChange,
  type Flag,
} from './setup/command-change.ts'
export { readVariables } from './setup/variables.ts'
export { OBSERVATIONS } from './verdict/remedies.ts'
export type { OutputTarget } from './verdict/target.ts'
export { interpretOnce } from './watch/observed-facts.ts'
export { WATCHED_APIS } from './watch/watched-apis.ts'
