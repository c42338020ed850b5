import { PLANS } from '../../scenarios/catalogue/catalogue.ts'
import type { RunChoice } from '../../scenarios/catalogue/lib/plan-run.ts'

export const SIMULATED = PLANS.filter(({ modes }) => modes.includes('sim'))
export const CHOICE: RunChoice = {
  mode: 'sim',
  seed: 1,
  bootstrapServers: null,
  onNotice: () => undefined,
}
