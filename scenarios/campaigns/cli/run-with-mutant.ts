import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { ConfigError } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import { findMutant, MUTANTS } from '../mutants/mutants.ts'
import { mutantLaunchOptions } from '../mutants/mutant-process.ts'

/** Reruns the command line in a process with the mutant applied. Returns its exit code. */
export async function runWithMutant(name: string, argv: readonly string[]): Promise<number> {
  if (findMutant(name) === undefined) {
    const names = MUTANTS.map((mutant) => mutant.name)
    throw new ConfigError(`unknown mutant "${name}"${didYouMean(name, names)}`)
  }
  const { execArgv, env } = mutantLaunchOptions(name)
  const [, main = '', ...rest] = argv
  const child = spawn(process.execPath, [...process.execArgv, ...execArgv, main, ...rest], {
    env,
    stdio: 'inherit',
  })
  const [code] = (await once(child, 'close')) as [number | null]
  return code ?? 1
}
