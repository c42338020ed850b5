/** Identifies a task by connector and zero-based number (Java's ConnectorTaskId). */
export interface TaskId {
  readonly connector: string
  readonly task: number
}

/** Formats a task ID as Kafka Connect does: `connector-0`. */
export function taskName({ connector, task }: TaskId): string {
  return `${connector}-${task}`
}
