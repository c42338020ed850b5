interface Check {
  readonly name: string
  /** Null if the check did not run. */
  readonly passed: boolean | null
  readonly detail: string
}

/** One line about a check, for the details of an `Outcome`. */
export function describeCheck({ name, passed, detail }: Check): string {
  const result = passed === null ? 'Not checked' : passed ? 'Passed' : 'Failed'
  return `${result}: ${name}${detail === '' ? '' : ` (${detail})`}`
}
