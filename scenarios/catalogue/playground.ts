// The part of the catalogue that the playground runs. It imports no Node module.
export { createKafkajs } from '../campaigns/kafkajs/kafkajs-actor.ts'
export { displayName, failureLabel } from './lib/display-names.ts'
export type { ObservedEvent } from './lib/evidence.ts'
export { verdictOf } from './lib/plan-verdict.ts'
export { SECTIONS, type PlanScenario } from './lib/scenario.ts'
