// Containers and projects that run no server.
import {
  Container,
  type ContainerOptions,
  type Starter,
} from '../../../../containers/engine/container.ts'
import type { Engine } from '../../../../containers/engine/engine.ts'
import { plainSpec, type ContainerSpec } from '../../../../containers/model/container-spec.ts'
import type { SuperUser } from '../../../../containers/model/program.ts'
import {
  RunningProject,
  type ProjectRunOptions,
  type ServerHandle,
} from '../../../../containers/servers/running-project.ts'
import type { Server } from '../../../../containers/servers/servers.ts'
import { IMAGE } from '../../../support/compose/docker-client.ts'
import { plan } from '../../../support/compose/offline-plan.ts'

export const SUPER_USER = { properties: {} } as SuperUser

export const startNothing: Starter = async ({ lifecycle }) => {
  lifecycle.enter('running')
  return async () => undefined
}

/** By default, the container has a Kafka image and is on the network `shop`. */
export function optionsOf(
  name: string,
  fields: Partial<ContainerSpec> = {},
  options: Partial<ContainerOptions> = {},
): ContainerOptions {
  const spec = plainSpec({ name, image: IMAGE, ...fields })
  return { spec, networks: ['shop'], labels: {}, ...options }
}

/** Adds a container that has no command to the engine's network. */
export function addContainer({ network }: Engine, options: ContainerOptions): Container {
  const container = new Container(options, network.freeAddress(), startNothing)
  network.containers.add(container)
  return container
}

/** Starts a container whose command is this script. */
export async function runScript(
  engine: Engine,
  script: string,
  fields: Partial<ContainerSpec> = {},
  options: Partial<ContainerOptions> = {},
) {
  const command = ['sh', '-c', script]
  const container = engine.create(optionsOf('kafka', { command, ...fields }, options))
  const exit = container.nextExit
  await container.start()
  return { container, exit }
}

/** Resolves when its command has launched a server, blocks for ever or has ended. */
export function launchOf({ lifecycle }: Container): Promise<void> {
  return lifecycle.leaves('launching')
}

export function logOf({ log }: Container, stream = 'stdout'): string {
  return log.entries
    .filter((entry) => entry.stream === stream)
    .map(({ data }) => String(data))
    .join('')
}

/** Its servers are only entries of `running`. `calls` lists each action as `kill kafka`. */
export class PlainProject extends RunningProject {
  readonly calls: string[] = []
  readonly running = new Set(this.plan.servers)
  /** Whether a controlled shutdown never ends. */
  hangs = false

  override isRunning(server: Server): boolean {
    return this.running.has(server)
  }

  override handleOf(server: Server): ServerHandle {
    return {
      pause: () => this.#record('pause', server),
      resume: async () => this.#record('resume', server),
      stop: async () => {
        this.#record('stop', server)
        if (this.hangs) await new Promise(() => undefined)
      },
      kill: async () => {
        this.#record('kill', server)
        this.running.delete(server)
      },
    }
  }

  override async restart(server: Server): Promise<void> {
    this.#record('restart', server)
    this.running.add(server)
  }

  override superUserOf(server: Server): SuperUser | null {
    return this.isRunning(server) ? SUPER_USER : null
  }

  override endDiagnoses(): void {
    this.calls.push('end diagnoses')
  }

  #record(action: string, { service }: Server): void {
    this.calls.push(`${action} ${service.name}`)
  }
}

/** A running Compose project with the name `shop`. */
export async function plainProject(services: object): Promise<PlainProject> {
  return new PlainProject(await plan(services), {} as ProjectRunOptions)
}
