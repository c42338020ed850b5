import { Command, InvalidArgumentError, Option } from 'commander'
import type { RunFlags as BuiltinFlags } from '../../scenarios/catalogue/lib/run-options.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { setCallerLanguage } from '../../fixture/base/caller-language.ts'
import { ignoreWarnings, KAFKAJS_WARNING } from '../ignore-warnings.ts'
import { parseSeed, runOptions, viewOptions, type RunFlags } from '../scenario/run-flags.ts'
import { OutputOption } from '../output-option.ts'

type Flags = BuiltinFlags & Omit<RunFlags, 'seed'>

const FILE_ONLY = ['runs', 'only', 'shrink', 'repeats'] as const
const RUN_ONLY = [
  'junit',
  'html',
  'dashboard',
  'dashboardPort',
  'dashboardWait',
  'tokenFile',
] as const
const BUILTIN_ONLY = ['seeds', 'bootstrapServer', 'out', 'records'] as const

export function scenarioCommand(): Command {
  const command = new Command('scenario')
    .description('Run a built-in failure scenario, or your own from a file.')
    .usage('[NAME | FILE] [options]')
    .argument('[name]', 'a scenario or a file; omit it to list the built-in scenarios')
    .option('--list', 'list the built-in scenarios')
    .option('--seed <n>', 'seed for all random choices (default: 1)')
    .option('--json', 'print the report as one line of JSON')
    .option('--verbose', "print the complete timeline; for a file, the application's output")
    .option('--negative-controls', 'run the variants with a deliberate defect, which must fail')
    .addOption(new Option('--twins').implies({ negativeControls: true }).hideHelp())
  for (const option of viewOptions()) command.addOption(option)
  command
    .optionsGroup('Built-in scenarios:')
    .option('--mode <mode>', 'sim (simulator), real (broker processes) or kafka (Apache Kafka)')
    .option('--seeds <a..b>', 'run once per seed, with randomly shifted fault times')
    .option(
      '--bootstrap-server <host:port>',
      'run the workload against an existing cluster, without broker faults',
    )
    .addOption(
      new OutputOption(
        '--out <directory>',
        'write verdict.json, history.jsonl and story.md to this directory',
        { 'verdict.json': 'verdict', 'history.jsonl': 'history', 'story.md': 'timeline' },
      ),
    )
    .option('--records <n>', 'number of records to copy (exactly-once-transfer with --mode real)')
    .optionsGroup('Scenario files:')
  for (const option of runOptions()) command.addOption(option)
  return command.addHelpText('after', EXAMPLES).action(run)
}

/** The runners are imported lazily, because they load the broker and the whole catalogue. */
async function run(name: string | undefined, flags: Flags): Promise<void> {
  ignoreWarnings(KAFKAJS_WARNING)
  const isList = name === undefined || flags.list === true
  if (isList) reject(RUN_ONLY, flags, 'a run, not to the list of scenarios')
  if (isList || !/[/\\]|\.[cm]?[jt]s$/.test(name)) {
    reject(FILE_ONLY, flags, 'a scenario file')
    return (await import('../scenario/run-builtin.ts')).runBuiltin(name, flags)
  }
  reject(BUILTIN_ONLY, flags, 'a built-in scenario')
  if ((flags.mode ?? 'real') !== 'real') {
    throw new ConfigError(`a scenario file runs only in mode real, not ${flags.mode}`)
  }
  // A scenario file calls the fixture's own methods.
  setCallerLanguage('javascript')
  await (await import('../scenario/run-file.ts')).runFile(name, { ...flags, seed: seedOf(flags) })
}

function reject(names: readonly (keyof Flags)[], flags: Flags, kind: string): void {
  const name = names.find((each) => flags[each] !== undefined)
  if (name === undefined) return
  const flag = name.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)
  throw new ConfigError(`--${flag} applies only to ${kind}`)
}

function seedOf({ seed }: Flags): number | undefined {
  try {
    return seed === undefined ? undefined : parseSeed(seed)
  } catch (error) {
    throw error instanceof InvalidArgumentError
      ? new ConfigError(`--seed: ${messageOf(error)}`)
      : error
  }
}

const EXAMPLES = `
The exit code is 0 for a pass, 1 for a violation, and 2 for a setup error or an inconclusive run.

Examples:
  kafkette scenario failover
  kafkette scenario zombie-leader --mode sim --seed 7 --html replay.html
  kafkette scenario ./orders.scenario.ts --runs 10 --junit report.xml`
