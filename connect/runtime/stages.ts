import { isError, messageOf } from '../../src/base/errors.ts'

/** Kafka's names for the stages of record processing. */
export type StageName =
  | 'TRANSFORMATION'
  | 'KEY_CONVERTER'
  | 'VALUE_CONVERTER'
  | 'HEADER_CONVERTER'
  | 'KAFKA_PRODUCE'
  | 'TASK_PUT'

/** A processing stage. It modifies `work`, or returns false to drop the record. */
export interface ProcessingStage<Work> {
  readonly name: StageName
  readonly className: string
  apply(work: Work): boolean | Promise<boolean>
}

export type StageOutcome = boolean | StageFailure

export class StageFailure {
  readonly stage: Pick<ProcessingStage<unknown>, 'name' | 'className'>
  readonly error: Error
  /** Resumes at the failed stage, without repeating earlier ones. */
  readonly retry: () => StageOutcome | Promise<StageOutcome>

  constructor(stage: StageFailure['stage'], thrown: unknown, retry: StageFailure['retry']) {
    this.stage = stage
    this.error = isError(thrown) ? thrown : new Error(messageOf(thrown))
    this.retry = retry
  }
}

/** Runs the stages in order. Returns false if one of them dropped the record. Never rejects. */
export function runStages<Work>(
  stages: readonly ProcessingStage<Work>[],
  work: Work,
  from = 0,
): StageOutcome | Promise<StageOutcome> {
  for (let at = from; at < stages.length; at += 1) {
    const stage = stages[at]
    if (stage === undefined) break
    try {
      const result = stage.apply(work)
      if (result === false) return false
      if (result !== true) return resumeAfter(result, stage, stages, work, at)
    } catch (error) {
      return failureAt(error, stage, stages, work, at)
    }
  }
  return true
}

/** Assigns a converter's result when it arrives. As a function, it keeps closures out of stages. */
export async function assignLater<Work, Name extends keyof Work>(
  work: Work,
  name: Name,
  result: Promise<Work[Name]>,
): Promise<boolean> {
  work[name] = await result
  return true
}

function resumeAfter<Work>(
  result: Promise<boolean>,
  stage: ProcessingStage<Work>,
  stages: readonly ProcessingStage<Work>[],
  work: Work,
  at: number,
): Promise<StageOutcome> {
  return result.then(
    (isKept) => isKept && runStages(stages, work, at + 1),
    (error: unknown) => failureAt(error, stage, stages, work, at),
  )
}

function failureAt<Work>(
  error: unknown,
  stage: ProcessingStage<Work>,
  stages: readonly ProcessingStage<Work>[],
  work: Work,
  at: number,
): StageFailure {
  return new StageFailure(stage, error, () => runStages(stages, work, at))
}
