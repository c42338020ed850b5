import type { CatalogueEntry, PlanScenario } from './lib/scenario.ts'
import * as plans from './plans.ts'
import { PROGRAMS, PROGRAMS_OF_PLANS } from './programs.ts'

export const PLANS: readonly PlanScenario[] = Object.values(plans)
  .map((plan) => ({ ...plan, ...PROGRAMS_OF_PLANS[plan.name] }))
  .sort((a, b) => a.number - b.number)

export const SCENARIOS: readonly CatalogueEntry[] = [...PLANS, ...PROGRAMS]
