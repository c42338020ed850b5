import { Option } from 'commander'
import { duration, integer, list } from '../option-values.ts'

const MAX_SEED = 2 ** 31 - 1
const MAX_RUNS = 10_000

/** The flags that `kafkette chaos` and `kafkette scenario FILE` share. */
export interface RunFlags {
  readonly seed?: number
  readonly runs?: number
  readonly only?: readonly number[]
  readonly shrink?: number
  readonly repeats?: number
  readonly json?: boolean
  readonly junit?: string
  readonly verbose?: boolean
}

export const parseSeed: (text: string) => number = integer(0, MAX_SEED)

/** The options that control the runs and the report, except for `--seed`, `--json` and `--verbose`. */
export function runOptions(): readonly Option[] {
  const numbers = list(integer(1, MAX_RUNS))
  return [
    new Option('--runs <count>', 'try this many seeds, until one fails (default: 1)').argParser(
      integer(1, MAX_RUNS),
    ),
    new Option('--only <numbers>', 'inject only these faults of the schedule, or "none"').argParser(
      (text) => (text === 'none' ? [] : numbers(text)),
    ),
    new Option(
      '--shrink <time>',
      'time for finding a smaller schedule after a violation; 0 disables it (default: 15s)',
    ).argParser(duration(0)),
    new Option(
      '--repeats <count>',
      'runs that measure how often the shrunk schedule reproduces (default: 3)',
    ).argParser(integer(0, MAX_RUNS)),
    new Option('--junit <file>', 'also write the report as JUnit XML'),
  ]
}
