/** What happens in a worker, for people and for programs. */
export interface WorkerEvent {
  readonly kind:
    | 'worker.ready'
    | 'worker.stopped'
    | 'connector.running'
    | 'connector.failed'
    | 'connector.abandoned'
    | 'task.failed'
    | 'task.abandoned'
    | 'record.failed'
    | 'rest.answered'
    | 'rest.rejected'
    | 'transaction.aborted'
    | 'setting.unknown'
    | 'setting.ignored'
    | 'warning'
  readonly level: 'debug' | 'info' | 'warn' | 'error'
  /** The Java class that would log it, such as `org.apache.kafka.connect.runtime.WorkerSinkTask`. Default: Worker. */
  readonly logger?: string
  readonly connector: string | null
  /** Number of the task, null when it is about no single one. */
  readonly task: number | null
  /** One line. */
  readonly message: string
}

export type Tell = (event: WorkerEvent) => void

/** A task's or connector's own voice. */
export interface Voice {
  tell(kind: WorkerEvent['kind'], level: WorkerEvent['level'], message: string): void
}

/** Adds to every event whom it is about, and the name of its logger. */
export function voiceOf(
  tell: Tell,
  connector: string | null,
  task: number | null = null,
  logger?: string,
): Voice {
  const who = connector === null ? '' : `${connector}${task === null ? '' : `-${task}`}: `
  return {
    tell: (kind, level, message) => {
      const text = `${who}${message.replace(/(?<!\s)\s*\n\s*/g, ' ')}`
      tell({ kind, level, connector, task, message: text, ...(logger && { logger }) })
    },
  }
}
