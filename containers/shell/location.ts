// Where a command is in a script, and how a message names it.
import { redactText } from '../../src/base/redaction.ts'

const MAX_LINE_LENGTH = 400

export interface Location {
  /** A container path, or the attribute of the service that holds the script. */
  readonly file: string
  readonly line: number
  /** The `ResultUse` of the command. */
  readonly use: number
  readonly isRedirected?: boolean
}

export function locate({ file, line }: Location, text: string): string {
  return `${file}, line ${line}: ${text}`
}

/** One short line without secrets, for text that quotes a script. */
export function printable(text: string): string {
  return redactText(text)
    .replaceAll(/\p{Cc}/gu, ' ')
    .slice(0, MAX_LINE_LENGTH)
}
