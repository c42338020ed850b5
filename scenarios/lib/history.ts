/** `sequence` counts the records of one key, starting at 0. */
export interface SentRecord {
  readonly key: string
  readonly sequence: number
}

export interface Ack extends SentRecord {
  readonly partition: number
  readonly sentMs: number
  readonly ackedMs: number
}

/** The sends and reads that the clients observed. */
export class History {
  readonly acks: Ack[] = []
  /** Sends that the client gave up on. They may or may not be in the log. */
  readonly unknown: SentRecord[] = []
  readonly consumed = new Map<string, number>()

  recordAck(ack: Ack): void {
    this.acks.push(ack)
  }

  recordUnknown(record: SentRecord): void {
    this.unknown.push(record)
  }

  recordConsumed(value: string): void {
    this.consumed.set(value, (this.consumed.get(value) ?? 0) + 1)
  }

  /** The time from `fromMs` to the next acknowledgement from `partition`, or null if none yet. */
  unavailableMs(partition: number, fromMs: number): number | null {
    const first = this.acks.find((ack) => ack.partition === partition && ack.ackedMs > fromMs + 1)
    return first === undefined ? null : first.ackedMs - fromMs
  }
}

/** The record's value, which is unique within a run. */
export function valueOf({ key, sequence }: SentRecord): string {
  return `${key}:${sequence}`
}

/** The inverse of `valueOf`. */
export function recordOf(value: string): SentRecord {
  const at = value.lastIndexOf(':')
  return { key: value.slice(0, at), sequence: Number(value.slice(at + 1)) }
}
