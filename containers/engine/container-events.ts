// Records the changes of containers, for `docker events` and an attached `docker compose up`.
import { EventEmitter } from 'node:events'
import type { Container } from './container.ts'

/** Docker keeps as many. */
const MAX_EVENTS = 256

export interface ContainerEvent {
  readonly id: string
  /** Docker's name for the change, such as `start`, `die` or `health_status: healthy`. */
  readonly action: string
  /** The container's labels, `name` and `image`, and the `exitCode` of `die`. */
  readonly attributes: Readonly<Record<string, string>>
  readonly timeMs: number
}

export class ContainerEvents extends EventEmitter<{ event: [ContainerEvent] }> {
  readonly recent: ContainerEvent[] = []

  constructor() {
    super()
    this.setMaxListeners(0)
  }

  record({ id, spec, options, exitCode }: Container, action: string): void {
    const attributes = {
      ...options.labels,
      name: spec.name,
      image: spec.image ?? '',
      ...(action === 'die' && { exitCode: String(exitCode) }),
    }
    const event = { id, action, attributes, timeMs: Date.now() }

    if (this.recent.push(event) > MAX_EVENTS) this.recent.shift()
    this.emit('event', event)
  }

  /** Resolves with the container's next event that has one of these actions. */
  next({ id }: Container, actions: readonly string[]): Promise<ContainerEvent> {
    return new Promise((resolve) => {
      const check = (event: ContainerEvent): void => {
        if (event.id !== id || !actions.includes(event.action)) return
        this.off('event', check)
        resolve(event)
      }
      this.on('event', check)
    })
  }
}
