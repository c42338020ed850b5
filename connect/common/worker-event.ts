import type { ConnectEvents } from '../../src/ports/event-types/connect.ts'

/** A structured log entry from a Connect worker. */
export interface WorkerEvent {
  readonly kind: keyof ConnectEvents
  readonly level: 'debug' | 'info' | 'warn' | 'error'
  /** The Java logger name. Default: `org.apache.kafka.connect.runtime.Worker`. */
  readonly logger?: string
  readonly connector: string | null
  /** The task number, or null if the event is not about a single task. */
  readonly task: number | null
  /** A single line of text. */
  readonly message: string
  /** @internal The connector setting that a warning is about. */
  readonly setting?: string
}

export type WorkerEventListener = (event: WorkerEvent) => void

export interface WorkerLogger {
  emit(
    kind: WorkerEvent['kind'],
    level: WorkerEvent['level'],
    message: string,
    setting?: string,
  ): void
}

/** Returns a logger that adds the connector, task and logger name to every event. */
export function createWorkerLogger(
  emit: WorkerEventListener,
  connector: string | null,
  task: number | null = null,
  logger?: string,
): WorkerLogger {
  const who = connector === null ? '' : `${connector}${task === null ? '' : `-${task}`}: `
  return {
    emit: (kind, level, message, setting) => {
      const text = `${who}${message.replace(/(?<!\s)\s*\n\s*/g, ' ')}`
      emit({
        kind,
        level,
        connector,
        task,
        message: text,
        ...(logger && { logger }),
        ...(setting && { setting }),
      })
    },
  }
}
