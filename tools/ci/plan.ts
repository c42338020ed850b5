// Turns the arguments of `.ci/run` into the order of its steps.
import { listNames, listSteps } from './pipeline.ts'
import type { Lane, Pipeline, Sharing, Step, StepList } from './pipeline.ts'

/** Lanes that run at the same time. A lane skips a step that another lane has started. */
type Stage = readonly Lane[]

export interface Plan {
  /** Every step that a lane or another step may name. */
  readonly steps: ReadonlyMap<string, Step>
  readonly stages: readonly Stage[]
  readonly keepsGoing: boolean
  /** Whether the run has whole lists instead of named steps. */
  readonly isComplete: boolean
  /** The steps that `--all` would add to a complete run. */
  readonly omitted: readonly string[]
}

export class UsageError extends Error {}

/** Throws `UsageError`. */
export function planRun(pipeline: Pipeline, args: readonly string[]): Plan {
  const runsAll = args.includes('--all')
  const selected = args
    .filter((word) => word !== '--all' && word !== '--keep-going')
    .flatMap((word) => selectSteps(pipeline, word))
  const isComplete = selected.length === 0
  if (runsAll && !isComplete) throw new UsageError('--all cannot be combined with a step.')

  const lists = runsAll ? [pipeline.default, pipeline.additional] : [pipeline.default]
  const lastStage = [selectBySharing(pipeline.default, 'last')]

  return {
    steps: new Map([...pipeline.setup, ...listSteps(pipeline)].map((step) => [step.name, step])),
    stages: isComplete ? [...lists.flatMap(planList), lastStage] : [[selected]],
    keepsGoing: args.includes('--keep-going'),
    isComplete,
    omitted: isComplete && !runsAll ? listNames(pipeline.additional.steps) : [],
  }
}

function selectSteps(pipeline: Pipeline, word: string): string[] {
  const names = listNames(listSteps(pipeline))
  if (names.includes(word)) return [word]

  const parts = names.filter((name) => name.startsWith(`${word}:`))
  if (parts.length === 0) throw new UsageError(`Unknown step "${word}".`)
  return parts
}

function planList(list: StepList): Stage[] {
  const paired = selectBySharing(list, 'paired')

  return [
    [...list.setupLanes, paired, paired],
    [selectBySharing(list, 'timed'), selectBySharing(list, 'background')],
  ]
}

function selectBySharing(list: StepList, sharing: Sharing): Lane {
  return listNames(list.steps.filter((step) => step.sharing === sharing))
}
