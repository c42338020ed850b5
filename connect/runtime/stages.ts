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
export interface Stage<Work> {
  readonly name: StageName
  readonly className: string
  apply(work: Work): boolean
}

export class StageFailure {
  readonly stage: Pick<Stage<unknown>, 'name' | 'className'>
  readonly error: Error
  /** Resumes at the failed stage, without repeating earlier ones. */
  readonly retry: () => boolean | StageFailure

  constructor(stage: StageFailure['stage'], thrown: unknown, retry: StageFailure['retry']) {
    this.stage = stage
    this.error = isError(thrown) ? thrown : new Error(messageOf(thrown))
    this.retry = retry
  }
}

/** Runs the stages in order. Returns false if one of them dropped the record. */
export function runStages<Work>(
  stages: readonly Stage<Work>[],
  work: Work,
  from = 0,
): boolean | StageFailure {
  for (let at = from; at < stages.length; at += 1) {
    const stage = stages[at]
    if (stage === undefined) break
    try {
      if (!stage.apply(work)) return false
    } catch (error) {
      return new StageFailure(stage, error, () => runStages(stages, work, at))
    }
  }
  return true
}
