// `kafkette chaos --simulate`, and the steps of its search that a benchmark measures.
export type { Replay } from './run-plan.ts'
export { SearchTally } from './search/search-tally.ts'
export { selectKinds } from './search/sweep.ts'
export { WorkerPool, type SearchWorker } from './search/worker-pool.ts'
export { simulate } from './simulate.ts'
export type { SimulatedScenario } from './simulation-options.ts'
export { subjectOf, type Subject } from './subject.ts'
