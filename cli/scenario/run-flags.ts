import { Option } from 'commander'
import { MAX_RUNS, MAX_SEED } from '../../scenarios/chaos/limits.ts'
import { parsePort } from '../http-flags.ts'
import { duration, integer, list } from '../option-values.ts'
import { tokenFileOption, type TokenFlags } from '../secret-input.ts'
import { OutputOption } from '../output-option.ts'

/** The flags that show a run in a browser. */
export interface ViewFlags extends TokenFlags {
  readonly html?: string
  readonly dashboard?: boolean
  readonly dashboardPort?: number
  readonly dashboardWait?: boolean
}

/** The flags that `kafkette chaos` and `kafkette scenario FILE` share. */
export interface RunFlags extends ViewFlags {
  readonly seed?: number
  readonly runs?: number
  readonly only?: readonly number[]
  readonly shrink?: number
  readonly repeats?: number
  readonly json?: boolean
  readonly junit?: string
  readonly negativeControls?: boolean
  readonly verbose?: boolean
}

export const parseSeed: (text: string) => number = integer(0, MAX_SEED)

/** The options that control the runs, except for `--seed`. */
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
  ]
}

/** The options that write or show a run in another form. */
export function viewOptions(): readonly Option[] {
  return [
    new OutputOption('--junit <file>', 'also write the report as JUnit XML', 'junit'),
    new OutputOption('--html <file>', 'write a replay of the run as one HTML page', 'page'),
    new Option('--dashboard', 'show the run live in a browser, and then its replay'),
    new Option(
      '--dashboard-port <port>',
      'serve the dashboard on this port (default: any free port)',
    ).argParser(parsePort),
    new Option(
      '--dashboard-wait',
      'start when the dashboard is opened, and serve the replay until Ctrl-C (default: in a terminal)',
    ),
    new Option('--no-dashboard-wait', 'start at once, and exit when the run ends'),
    tokenFileOption(),
  ]
}
