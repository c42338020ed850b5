// The Docker API of a running project, which `compose exec` and `--docker-api` use.
import { announceSocket, SOCKET_VARIABLE } from '../../containers/compose/project-socket.ts'
import { EngineSocket } from '../../containers/docker/engine-socket.ts'
import { ContainerLog } from '../../containers/engine/container-log.ts'
import type { Engine } from '../../containers/engine/engine.ts'
import type { ProjectPlan, RunningProject } from '../../containers/servers/index.ts'
import type { CommandResult } from '../start/serve.ts'
import type { ContainersFlags } from './run-containers.ts'

export class ProjectEngine {
  /** Whether a client has sent data to a published port of the project. */
  hasClient = false
  readonly #flags: ContainersFlags & { readonly dockerApi?: boolean }
  readonly #logs = new Map<string, ContainerLog>()
  #socket: EngineSocket | null = null
  #engine: Engine | null = null
  #withdraw = (): void => undefined

  constructor(flags: ContainersFlags & { readonly dockerApi?: boolean }, { servers }: ProjectPlan) {
    this.#flags = flags
    for (const { service, notes } of servers) this.logOf(service.name).writeNotes(notes)
  }

  logOf(service: string): ContainerLog {
    const log = this.#logs.get(service) ?? new ContainerLog()
    this.#logs.set(service, log)
    return log
  }

  /** Returns the variables for the project's command. */
  async serve(running: RunningProject): Promise<Record<string, string>> {
    const socket = new EngineSocket(async () => {
      const { createEngine } = await import('./run-containers.ts')
      this.#engine = createEngine(this.#flags, running.plan.scratch)
      await this.#engine.adopt(running, (service) => this.logOf(service))
      return this.#engine
    })
    this.#socket = socket

    await socket.listen()
    this.#withdraw = announceSocket(running.plan.project, socket.path)
    return {
      [SOCKET_VARIABLE]: socket.path,
      ...(this.#flags.dockerApi === true && socket.variables),
    }
  }

  /** The command also has the addresses of unpublished listeners, so the clusters must be idle. */
  explainLogWait(isIdle: boolean): string | null {
    return isIdle && !this.hasClient ? (this.#engine?.logWait.explain() ?? null) : null
  }

  async exitCodeAfter(result: CommandResult): Promise<number> {
    if (this.#engine === null) return result.exitCode
    return (await import('./run-containers.ts')).exitCodeAfter(this.#engine, result)
  }

  /** Safe to call twice. */
  async stop(): Promise<void> {
    this.#withdraw()
    this.#socket?.close()
    await this.#engine?.stop()
  }
}
