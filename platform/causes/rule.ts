/** Whether the history shows something about a subject, such as a record or a partition. */
export type Condition<Subject> = (subject: Subject) => boolean

/** One row of the table of causes. An earlier row is preferred to a later one. */
export interface Rule<Subject, Cause extends string = string> {
  readonly cause: Cause
  /** All of these must hold. */
  readonly needs: readonly Condition<Subject>[]
  /** None of these may hold. */
  readonly refutedBy?: readonly Condition<Subject>[]
}

export function fits<Subject>({ needs, refutedBy = [] }: Rule<Subject>, subject: Subject): boolean {
  return needs.every((holds) => holds(subject)) && !refutedBy.some((holds) => holds(subject))
}
