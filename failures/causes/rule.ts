/** Whether the history shows something about a subject, such as a record or a partition. */
export type RuleCondition<Subject> = (subject: Subject) => boolean

/** The name of a boolean field of the subject, which a rule can use as a condition. */
export type RuleFact<Subject> = keyof {
  [Name in keyof Subject as Subject[Name] extends boolean | undefined ? Name : never]: true
}

export type Conditions<Subject> = readonly (RuleCondition<Subject> | RuleFact<Subject>)[]

/** One row of the table of causes. An earlier row is preferred to a later one. */
export interface Rule<Subject, Cause extends string = string> {
  readonly cause: Cause
  /** All of these must hold. */
  readonly needs?: Conditions<Subject>
  /** None of these may hold. */
  readonly refutedBy?: Conditions<Subject>
}

export function fits<Subject>(rule: Rule<Subject>, subject: Subject): boolean {
  const { needs = [], refutedBy = [] } = rule
  return needs.every((it) => holds(it, subject)) && !refutedBy.some((it) => holds(it, subject))
}

export function holds<Subject>(condition: Conditions<Subject>[number], subject: Subject): boolean {
  return typeof condition === 'function' ? condition(subject) : subject[condition] === true
}
