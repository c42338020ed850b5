const SEPARATOR = '#'

/** A numbered line from a source task, used as a record value. */
export interface Line {
  readonly task: string
  readonly sequence: number
}

export function encodeLine({ task, sequence }: Line): string {
  return `${task}${SEPARATOR}${sequence}`
}

export function decodeLine(text: string): Line | null {
  const parts = /^(.+)#(\d+)$/.exec(text)
  const [, task, sequence] = parts ?? []
  return task === undefined || sequence === undefined ? null : { task, sequence: Number(sequence) }
}
