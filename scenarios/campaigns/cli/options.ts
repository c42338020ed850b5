import { InvalidArgumentError, Option } from 'commander'
import { SWARM_PROFILES, type Swarm } from '../../simulator/swarm/swarm-profile.ts'
import { SWARM_SIZES } from '../../simulator/swarm/swarm-size.ts'

/** The options as parsed by commander. */
export interface SimOptions extends Swarm {
  readonly seeds?: number
  readonly from: number
  readonly workers: number
  readonly out?: string
  readonly resume?: true
  readonly keepGoing?: true
  readonly seed?: number
  readonly replay?: string
  /** The output file, or true for the default name. */
  readonly shrink?: string | true
  readonly html?: string
  readonly determinism?: number
  readonly mutants?: true
  readonly only?: readonly string[]
  readonly record?: true
  readonly mutant?: string
  readonly maxSeeds?: number
  readonly listMutants?: true
  readonly json?: true
  readonly verbose?: true
  readonly wallLimit: number
  readonly runner?: string
}

const DEFAULT_WORKERS = 2
const DEFAULT_WALL_LIMIT_SECONDS = 120

/** Mutually exclusive modes. */
export const MODES: readonly Option[] = [
  new Option('--seeds <count>', 'run a campaign of this many seeds').argParser(parseCount),
  new Option('--seed <seed>', 'run one seed and print its timeline').argParser(parseSafeInteger),
  new Option('--replay <file>', 'run a schedule file and print its timeline'),
  new Option(
    '--determinism <seeds>',
    'run this many seeds repeatedly in different environments and compare their traces',
  ).argParser(parseCount),
  new Option('--mutants', 'apply each mutant (a deliberate bug) and run seeds until one fails'),
  new Option('--list-mutants', 'list the mutants'),
]

export const DETAILS: readonly Option[] = [
  new Option('--from <seed>', 'the first seed').argParser(parseSafeInteger).default(1),
  new Option('--profile <name>', 'the kind of workload to generate')
    .choices(SWARM_PROFILES)
    .default('all'),
  new Option('--size <name>', 'the size of each run; "small" takes about a quarter of the time')
    .choices(SWARM_SIZES)
    .default('full'),
  new Option('--workers <count>', 'number of worker processes')
    .argParser(parseCount)
    .default(DEFAULT_WORKERS),
  new Option(
    '--shrink [file]',
    'with --seed or --replay: minimize a failing schedule and save it with its timeline and a sequence diagram',
  ),
  new Option(
    '--html <file>',
    'with --seed or --replay: write a replay of the run as one HTML page',
  ),
  new Option('--resume', 'resume an interrupted campaign'),
  new Option(
    '--out <folder>',
    'directory for campaign state (default: under the system temporary directory)',
  ),
  new Option(
    '--keep-going',
    'continue a campaign after 20 failures; with --mutants: continue until every expected invariant has detected the mutant',
  ),
  new Option('--only <names...>', 'with --mutants: run only these mutants'),
  new Option('--record', 'with --mutants: save the results in docs/reference/mutants.json'),
  new Option('--mutant <name>', 'with --seed or --replay: apply this mutant'),
  new Option(
    '--max-seeds <count>',
    'with --mutants: the number of seeds after which a mutant counts as surviving',
  ).argParser(parseCount),
  new Option('--wall-limit <seconds>', 'wall-clock timeout for each seed')
    .argParser(parseCount)
    .default(DEFAULT_WALL_LIMIT_SECONDS),
  new Option('--json', 'print the result as JSON'),
  new Option(
    '--verbose',
    'print a line for each seed; with --seed or --replay: print the full trace',
  ),
  new Option('--runner <module>', 'module that runs the seeds, for tests').hideHelp(),
]

export function selectedModes(options: SimOptions): readonly string[] {
  return MODES.filter((mode) => mode.attributeName() in options).map((mode) => `--${mode.name()}`)
}

function parseSafeInteger(text: string): number {
  const value = Number(text)
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value)) {
    throw new InvalidArgumentError('Expected a non-negative integer.')
  }
  return value
}

function parseCount(text: string): number {
  const value = parseSafeInteger(text)
  if (value === 0) throw new InvalidArgumentError('Expected a positive integer.')
  return value
}
