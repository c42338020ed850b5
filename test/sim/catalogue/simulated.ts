import { PLANS } from '../../../scenarios/catalogue.ts'
import type { RunChoice } from '../../../scenarios/lib/plan-run.ts'

export const SIMULATED = PLANS.filter(({ modes }) => modes.includes('sim'))
export const CHOICE: RunChoice = {
  mode: 'sim',
  seed: 1,
  bootstrapServers: null,
  onNotice: () => undefined,
}
