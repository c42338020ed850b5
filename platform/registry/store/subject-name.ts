// A subject outside the default context is qualified: `:.context:name`. Each context has its own IDs.

export const DEFAULT_CONTEXT = '.'
/** Holds the config and mode that apply to all contexts. */
export const GLOBAL_CONTEXT = '.__GLOBAL'

const QUALIFIED = /^:(\.[^:]*)(?::(.*))?$/s

export interface SubjectName {
  readonly context: string
  /** Empty if the subject names a whole context. */
  readonly name: string
}

export function splitSubject(subject: string): SubjectName {
  const [, context, name = ''] = QUALIFIED.exec(subject) ?? []
  return context === undefined ? { context: DEFAULT_CONTEXT, name: subject } : { context, name }
}

export function joinSubject(context: string, name: string): string {
  return context === DEFAULT_CONTEXT ? name : `:${context}:${name}`
}

export function contextOf(subject: string): string {
  return splitSubject(subject).context
}

export function isQualified(subject: string): boolean {
  return QUALIFIED.test(subject)
}

/** Returns the stored form of a subject. An unqualified subject is placed in `context`. */
export function qualify(subject: string, context: string = DEFAULT_CONTEXT): string {
  const split = splitSubject(subject)
  return joinSubject(isQualified(subject) ? split.context : context, split.name)
}
