import { ConfigError } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import { MODES, type Mode } from './evidence.ts'
import type { CatalogueEntry } from './scenario.ts'

/** The raw command-line flags. */
export interface RunFlags {
  readonly list?: boolean
  readonly mode?: string
  readonly seed?: string
  readonly seeds?: string
  readonly json?: boolean
  readonly verbose?: boolean
  readonly negativeControls?: boolean
  readonly junit?: string
  readonly out?: string
  readonly bootstrapServer?: string
  readonly records?: string
}

/** The validated options. */
export interface CatalogueRunOptions extends Omit<RunFlags, 'seed' | 'seeds' | 'records'> {
  readonly mode: Mode
  /** An inclusive range. */
  readonly seeds: { readonly first: number; readonly last: number }
  /** Whether the seed shifts the fault times, which `--seeds` enables. */
  readonly isJittered: boolean
  /** The value of `--records`, or null to run the scenario's regular plan. */
  readonly records: number | null
}

const MAX_RECORDS = 100_000_000
const RANGE = /^(\d+)\.\.(\d+)$/

/** Throws `ConfigError` for an invalid value or combination of flags. */
export function runOptions(scenario: CatalogueEntry, flags: RunFlags): CatalogueRunOptions {
  const mode = modeOf(scenario, flags)
  const range = flags.seeds === undefined ? null : rangeOf(flags.seeds)
  const seed = flags.seed === undefined ? 1 : seedOf(flags.seed)
  if (range !== null && flags.seed !== undefined) {
    throw new ConfigError('--seed and --seeds cannot be combined')
  }
  if (flags.bootstrapServer !== undefined && mode !== 'kafka') {
    throw new ConfigError(`--bootstrap-server requires --mode kafka, not ${mode}`)
  }
  return {
    ...flags,
    mode,
    seeds: range ?? { first: seed, last: seed },
    isJittered: range !== null,
    records: flags.records === undefined ? null : recordsOf(scenario, mode, flags.records),
  }
}

function recordsOf(scenario: CatalogueEntry, mode: Mode, text: string): number {
  if (!('plan' in scenario) || scenario.bulkProgram === undefined) {
    throw new ConfigError(`scenario "${scenario.name}" does not support --records`)
  }
  if (mode !== 'real') throw new ConfigError(`--records requires --mode real, not ${mode}`)
  const records = Number(text)
  if (/^\d+$/.test(text) && records >= 1 && records <= MAX_RECORDS) return records
  throw new ConfigError(`--records must be an integer from 1 to ${MAX_RECORDS}, not "${text}"`)
}

function modeOf(scenario: CatalogueEntry, flags: RunFlags): Mode {
  if (flags.mode === undefined) {
    return flags.bootstrapServer === undefined ? scenario.defaultMode : 'kafka'
  }
  const mode = MODES.find((each) => each === flags.mode)
  if (mode === undefined) {
    throw new ConfigError(
      `unknown mode "${flags.mode}"${didYouMean(flags.mode, MODES)}; expected one of ${MODES.join(', ')}`,
    )
  }
  if (scenario.modes.includes(mode)) return mode
  throw new ConfigError(
    `scenario "${scenario.name}" does not support mode ${mode}; use one of ${scenario.modes.join(', ')}`,
  )
}

function seedOf(text: string): number {
  const seed = Number(text)
  if (/^\d+$/.test(text) && Number.isSafeInteger(seed)) return seed
  throw new ConfigError(`--seed must be a non-negative integer, not "${text}"`)
}

function rangeOf(text: string): { readonly first: number; readonly last: number } {
  const [, first, last] = RANGE.exec(text) ?? []
  if (first === undefined || last === undefined || seedOf(first) > seedOf(last)) {
    throw new ConfigError(`--seeds must be an ascending range such as 1..500, not "${text}"`)
  }
  return { first: seedOf(first), last: seedOf(last) }
}
