// Collects the configuration errors of a project's services, so that one run reports them all.
import { ConfigError } from '../../src/base/errors.ts'
import type { ContainerSpec } from '../model/container-spec.ts'

export class ServiceErrors {
  readonly #messages = new Map<ContainerSpec, string[]>()

  get isEmpty(): boolean {
    return this.#messages.size === 0
  }

  has(service: ContainerSpec): boolean {
    return this.#messages.has(service)
  }

  add(service: ContainerSpec, message: string): void {
    this.#messages.set(service, [...(this.#messages.get(service) ?? []), message])
  }

  /** `canSkip` says whether the other services can run without a service. */
  toError(canSkip: (service: ContainerSpec) => boolean): ConfigError {
    const lines = [...this.#messages].flatMap(([service, messages]) => [
      ...messages.map((message) => `${service.name}: ${message}`),
      ...(canSkip(service) ? [`  To run without it, add --skip ${service.name}`] : []),
    ])

    const { size } = this.#messages
    return new ConfigError(
      [...(size > 1 ? [`${size} services cannot start`] : []), ...lines].join('\n'),
    )
  }
}
