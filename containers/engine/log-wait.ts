// Notices a command that may have failed because it waited in vain for a line of a container's log.
import type { Container } from './container.ts'

export class LogWait {
  readonly #read = new WeakSet<Container>()
  /** The image of the container whose log the command last followed or polled. */
  #awaited: string | null = null
  #hasClient = false

  /** A single read is no wait: many suites print the log after a failure. */
  noteRead(container: Container, follows: boolean): void {
    const { image, name } = container.spec
    if (follows || this.#read.has(container)) this.#awaited = image ?? name
    this.#read.add(container)
  }

  /** A command that runs a program in a container is past its wait. */
  noteExec(): void {
    this.#awaited = null
  }

  /** Health checks and init scripts also send requests, but not through a published port. */
  noteClient(): void {
    this.#hasClient = true
  }

  /** The headline of a diagnosis, or null if a wait does not explain the failure. */
  explain(): string | null {
    if (this.#awaited === null || this.#hasClient) return null

    return (
      `the command followed the log of ${this.#awaited}, and no client connected, so it may have waited ` +
      'for a line that Kafkette does not print; see "kafkette docs docker-api"'
    )
  }
}
