// Where a command is in a script.

export interface Location {
  /** A container path, or the attribute of the service that holds the script. */
  readonly file: string
  readonly line: number
  /** The `ResultUse` of the command. */
  readonly use: number
  readonly isRedirected?: boolean
}
