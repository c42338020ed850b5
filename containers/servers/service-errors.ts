// Collects the configuration errors of a project's services, so that one run reports them all.
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import type { ContainerSpec } from '../model/container-spec.ts'

export class ServiceErrors {
  readonly #messages = new Map<ContainerSpec, string[]>()
  readonly #conflicts = new Map<string, readonly ContainerSpec[]>()

  get isEmpty(): boolean {
    return this.#messages.size + this.#conflicts.size === 0
  }

  has(service: ContainerSpec): boolean {
    const conflicting = [...this.#conflicts.values()].flat()
    return this.#messages.has(service) || conflicting.includes(service)
  }

  add(service: ContainerSpec, message: string): void {
    const messages = this.#messages.get(service) ?? []
    if (!messages.includes(message)) this.#messages.set(service, [...messages, message])
  }

  /** Adds an error that no single service has. It makes the settings of `services` invalid. */
  addConflict(message: string, services: readonly ContainerSpec[] = []): void {
    this.#conflicts.set(message, services)
  }

  /** Adds the `KafketteError` that `action` throws, and then returns undefined. */
  attempt<T>(service: ContainerSpec, action: () => T): T | undefined {
    try {
      return action()
    } catch (error) {
      if (!(error instanceof KafketteError)) throw error
      this.add(service, error.message)
      return undefined
    }
  }

  /** `canSkip` says whether the other services can run without a service. */
  toError(canSkip: (service: ContainerSpec) => boolean): ConfigError {
    const lines = [...this.#messages].flatMap(([service, messages]) => [
      ...messages.map((message) => `${service.name}: ${message}`),
      ...(canSkip(service) ? [`  To run without it, add --skip ${service.name}`] : []),
    ])

    const { size } = this.#messages
    const heading = size > 1 ? [`${size} services cannot start`] : []
    return new ConfigError([...heading, ...lines, ...this.#conflicts.keys()].join('\n'))
  }
}
