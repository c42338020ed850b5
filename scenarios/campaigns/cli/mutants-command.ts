import { withInvariantCodes } from '../../simulator/invariants.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import { currentCommit } from '../campaign/current-commit.ts'
import { createProgress } from '../campaign/progress.ts'
import { readMutationRecord, withResult, writeMutationRecord } from '../mutants/mutation-record.ts'
import { areAllKilled, resultLine, summaryLines } from '../mutants/mutation-report.ts'
import { runMutants, mutantWorker, type MutationResult } from '../mutants/mutation-run.ts'
import { MAX_SEEDS, type Mutant } from '../mutants/mutant.ts'
import { findMutant, MUTANTS } from '../mutants/mutants.ts'
import type { SimOptions } from './options.ts'

/** Runs each mutant in turn. Returns whether all were killed. */
export async function mutantsCommand(options: SimOptions, signal: AbortSignal): Promise<boolean> {
  const mutants = chosen(options.only)
  const progress = createProgress(mutants.length, 'mutants')
  const keepGoing = options.keepGoing === true
  const recorded = options.record === true ? { commit: currentCommit(), keepGoing } : null
  let ended = 0
  const results = await runMutants({
    mutants,
    workers: options.workers,
    maxSeeds: options.maxSeeds ?? MAX_SEEDS,
    fromSeed: options.from,
    signal,
    keepGoing,
    createWorker: (mutant) =>
      mutantWorker(mutant, { wallLimitMs: options.wallLimit * 1000, keepGoing }),
    onSeed: (mutant, seeds) => progress.show(ended, `${mutant.name}: ${seeds} seeds`),
    onResult: (result) => {
      ended += 1
      if (recorded !== null) writeMutationRecord(withResult(readMutationRecord(), result, recorded))
      progress.print(resultLine(result))
      progress.show(ended, result.mutant.name)
    },
  })
  progress.end()
  if (options.json === true)
    process.stdout.write(`${JSON.stringify(results.map(asData), withInvariantCodes, 2)}\n`)
  else process.stdout.write(`${summaryLines(results, mutants.length).join('\n')}\n`)
  return areAllKilled(results, mutants.length)
}

export function listMutantsCommand({ json }: SimOptions): void {
  if (json === true) {
    process.stdout.write(`${JSON.stringify(MUTANTS, withInvariantCodes, 2)}\n`)
    return
  }
  const lines = MUTANTS.map(
    ({ name, says, profile, invariants, file }) =>
      `${name}\n  ${says}\n  ${file}, profile ${profile}, violates ${invariants.join(' or ')}`,
  )
  process.stdout.write(`${lines.join('\n')}\n${MUTANTS.length} mutants\n`)
}

function chosen(names: readonly string[] | undefined): readonly Mutant[] {
  const known = MUTANTS.map(({ name }) => name)
  for (const name of names ?? []) {
    if (findMutant(name) === undefined) {
      throw new ConfigError(
        `unknown mutant "${name}"${didYouMean(name, known)}; see --list-mutants`,
      )
    }
  }

  const named = names?.map(findMutant) ?? MUTANTS
  return MUTANTS.filter((mutant) => named.includes(mutant))
}

function asData({ mutant, ...result }: MutationResult): Readonly<Record<string, unknown>> {
  return { name: mutant.name, expected: mutant.invariants, ...result }
}
