/** The topics that a regex matched when it was last resolved. */
export interface ResolvedRegex {
  readonly topics: ReadonlySet<string>
  /** The metadata offset at that time. */
  readonly version: number
  readonly timestampMs: number
}
