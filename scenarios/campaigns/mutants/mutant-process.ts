/** The environment variable from which apply-mutant.ts reads the mutant's name. */
export const MUTANT_VARIABLE = 'KAFKETTE_SIM_MUTANT'
/** `--import` would take the drive of a Windows path for a URL scheme. */
const HOOK = new URL('apply-mutant.ts', import.meta.url).href

/** The Node arguments and environment that apply this mutant. */
export interface MutantLaunchOptions {
  readonly execArgv: readonly string[]
  readonly env: NodeJS.ProcessEnv
}

export function mutantLaunchOptions(name: string): MutantLaunchOptions {
  return { execArgv: ['--import', HOOK], env: { ...process.env, [MUTANT_VARIABLE]: name } }
}
