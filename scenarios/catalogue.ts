import type { CatalogueEntry, PlanScenario } from './lib/scenario.ts'
import * as plans from './plans.ts'
import { PROGRAMS } from './programs.ts'

export const PLANS: readonly PlanScenario[] = Object.values(plans).sort(
  (a, b) => a.number - b.number,
)

export const SCENARIOS: readonly CatalogueEntry[] = [...PLANS, ...PROGRAMS]
