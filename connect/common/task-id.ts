/** A task of a connector, by its number from 0 (Java's ConnectorTaskId). */
export interface TaskId {
  readonly connector: string
  readonly task: number
}

/** `connector-0`: how Kafka Connect writes a task. */
export function taskName({ connector, task }: TaskId): string {
  return `${connector}-${task}`
}
