import { fileURLToPath } from 'node:url'

/** The environment variable from which apply-mutant.ts reads the mutant's name. */
export const MUTANT_VARIABLE = 'KAFKETTE_SIM_MUTANT'
const HOOK = fileURLToPath(new URL('apply-mutant.ts', import.meta.url))

/** The Node arguments and environment that apply this mutant. */
export interface MutantLaunchOptions {
  readonly execArgv: readonly string[]
  readonly env: NodeJS.ProcessEnv
}

export function mutantLaunchOptions(name: string): MutantLaunchOptions {
  return { execArgv: ['--import', HOOK], env: { ...process.env, [MUTANT_VARIABLE]: name } }
}
