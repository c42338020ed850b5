import { fileURLToPath } from 'node:url'

/** The environment variable from which plant.ts reads the mutant's name. */
export const PLANT_VARIABLE = 'KAFKETTE_SIM_MUTANT'
const PLANT = fileURLToPath(new URL('plant.ts', import.meta.url))

/** The Node arguments and environment that apply this mutant. */
export interface PlantedStart {
  readonly execArgv: readonly string[]
  readonly env: NodeJS.ProcessEnv
}

export function plantedStart(name: string): PlantedStart {
  return { execArgv: ['--import', PLANT], env: { ...process.env, [PLANT_VARIABLE]: name } }
}
