import { Command, CommanderError } from 'commander'
import { ConfigError, KafketteError, messageOf } from '../../../src/base/errors.ts'
import { MUTANT_VARIABLE } from '../mutants/mutant-process.ts'
import { selectedModes, DETAILS, MODES, type SimOptions } from './options.ts'

const FAILED = 1
const USAGE = 2
const INTERRUPTED = 130

const EXAMPLES = `
Examples:
  npm run sim -- --seeds 1000                  run a campaign over all profiles
  npm run sim -- --seeds 1000 --from 5001 --profile quorum --keep-going
  npm run sim -- --seeds 1000 --resume         resume after Ctrl-C
  npm run sim -- --seed 42 --profile data      rerun one seed from a campaign report
  npm run sim -- --seed 42 --shrink bug.json   minimize a failure and save its schedule
  npm run sim -- --replay bug.json             reproduce that failure
  npm run sim -- --seed 42 --html run.html     step through the run in a browser
  npm run sim -- --determinism 100             check that each seed always gives the same trace
  npm run sim -- --mutants                     check that the invariants detect deliberate bugs

Exit codes: 0 success, 1 a failure was found, 2 invalid arguments or schedule, 130 interrupted.
See invariants.md, faults.md and mutants.md in docs/reference.
`

/** Runs one command line and sets `process.exitCode`. */
export async function run(argv: readonly string[]): Promise<void> {
  const program = new Command('npm run sim --')
    .description(
      'Runs Kafka clusters in a deterministic simulation, injects faults and checks invariants.',
    )
    .showSuggestionAfterError(true)
    .showHelpAfterError('(run with --help for the options)')
    .allowExcessArguments(false)
    .exitOverride()
    .addHelpText('after', EXAMPLES)
  for (const option of MODES) program.addOption(option)
  for (const option of DETAILS) program.addOption(option)
  const interrupt = new AbortController()
  process.on('SIGINT', () => {
    // A second Ctrl-C exits without waiting for the summary.
    if (interrupt.signal.aborted) process.exit(INTERRUPTED)
    interrupt.abort()
  })
  program.action(async (options: SimOptions) => {
    process.exitCode = await dispatch(options, program, interrupt.signal)
    if (interrupt.signal.aborted) process.exitCode = INTERRUPTED
  })
  try {
    await program.parseAsync([...argv])
  } catch (error) {
    process.exitCode = interrupt.signal.aborted ? INTERRUPTED : report(error)
  }
}

async function dispatch(
  options: SimOptions,
  program: Command,
  signal: AbortSignal,
): Promise<number> {
  const modes = selectedModes(options)
  if (modes.length > 1) throw new ConfigError(`${modes.join(' and ')} cannot be used together`)
  const source = options.seed ?? options.replay
  if (options.html !== undefined && source === undefined) {
    throw new ConfigError('--html requires --seed or --replay')
  }
  if (options.mutant !== undefined && process.env[MUTANT_VARIABLE] !== options.mutant) {
    const { runWithMutant } = await import('./run-with-mutant.ts')
    return await runWithMutant(options.mutant, process.argv)
  }
  // Modes are imported lazily so that help and usage errors are fast.
  if (options.seeds !== undefined) {
    const { campaignCommand } = await import('./campaign-command.ts')
    return (await campaignCommand(options, signal)) ? 0 : FAILED
  }
  if (source !== undefined) return await runOne(options, source)
  if (options.shrink !== undefined) throw new ConfigError('--shrink requires --seed or --replay')
  if (options.determinism !== undefined) {
    const { determinismCommand } = await import('./determinism-command.ts')
    return (await determinismCommand(options, options.determinism, signal)) ? 0 : FAILED
  }
  if (options.mutants === true || options.listMutants === true) {
    const { listMutantsCommand, mutantsCommand } = await import('./mutants-command.ts')
    if (options.mutants === true) return (await mutantsCommand(options, signal)) ? 0 : FAILED
    listMutantsCommand(options)
    return 0
  }
  program.outputHelp()
  return 0
}

/** Simulates the plan of a seed or a file, and writes its replay if `--html` is set. */
async function runOne(options: SimOptions, source: number | string): Promise<number> {
  const { html, shrink, mutant } = options
  const { planCommand } = await import('./plan-command.ts')
  if (html === undefined) return (await planCommand(options, source)) ? 0 : FAILED
  const { RunViewer } = await import('../../../fixture/dashboard/replay/run-viewer.ts')
  const { SimRecording } = await import('../../simulator/replay/sim-recording.ts')
  const viewer = new RunViewer({ file: { path: html, option: '--html' } })
  const hasPassed = await planCommand(options, source, new SimRecording(viewer))
  viewer.keep(
    ...(shrink === undefined || hasPassed ? [] : ['This is the run of the shrunk schedule.']),
    ...(mutant === undefined ? [] : [`The mutant ${mutant} was applied.`]),
  )
  await viewer.publish()
  process.stderr.write(`replay written to ${html}\n`)
  return hasPassed ? 0 : FAILED
}

function report(error: unknown): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : USAGE
  if (error instanceof KafketteError) {
    process.stderr.write(`sim: ${error.message}\n`)
    return error.code === 'CONFIG' ? USAGE : FAILED
  }
  const text = error instanceof Error ? (error.stack ?? error.message) : messageOf(error)
  process.stderr.write(`sim: unexpected error\n${text}\n`)
  return FAILED
}
