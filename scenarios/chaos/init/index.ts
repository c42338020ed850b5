// `kafkette init` observes one run of an application, and writes a scenario file.
export { describeObservation, type InitOptions } from './observation.ts'
export { observeApplication } from './observe-application.ts'
export { generateScenario } from './scenario-source.ts'
