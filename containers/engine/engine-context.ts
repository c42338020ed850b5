// The state that all containers of one `kafkette` command share.
import type { Cluster } from '../../fixture/index.ts'
import type { ServerOptions } from '../servers/plan.ts'
import { newPassword } from '../servers/rest-process.ts'
import type { ProjectRunOptions } from '../servers/running-project.ts'
import { ContainerNetwork } from './container-network.ts'
import type { Container } from './container.ts'
import { LogWait } from './log-wait.ts'
import { Volumes } from './volumes.ts'

/** A suite may start hundreds of clusters, and each keeps its history. */
const DIAGNOSED_CLUSTERS = 10

export interface EngineOptions
  extends
    Pick<ServerOptions, 'scratch' | 'protocol' | 'lenient' | 'trustConnectors'>,
    Pick<ProjectRunOptions, 'programs' | 'logLevel' | 'trace'> {
  /** Prints to the user's terminal, because the user may never see a container's log. */
  readonly print: (subject: string, line: string) => void
}

export class EngineContext {
  readonly options: EngineOptions
  readonly network: ContainerNetwork
  readonly volumes: Volumes
  /** For the listeners that only our own clients and nodes use. */
  readonly password = newPassword()
  /** The requests that the engine has rejected. A test may have ignored the error. */
  readonly rejections = new Set<string>()
  /** The latest clusters, also after their containers are gone. */
  readonly clusters: Cluster[] = []
  readonly logWait = new LogWait()
  readonly #printed = new Set<string>()

  constructor(options: EngineOptions) {
    this.options = options
    this.network = new ContainerNetwork(options.scratch)
    this.volumes = new Volumes(options.scratch, this.network.containers)
  }

  /** Prints a line once, because a suite may start the same image for every test. */
  tell(subject: Container | string, line: string): void {
    const name = typeof subject === 'string' ? subject : (subject.spec.image ?? subject.spec.name)
    const key = `${name} ${line}`
    if (!this.#printed.has(key)) this.options.print(name, line)
    this.#printed.add(key)
  }

  /** Records an unsupported image, which makes the `kafkette` command fail. */
  reject(image: string, reason: string): void {
    this.rejections.add(`${image}: ${reason}`)
    this.tell(image, `error: ${reason}`)
  }

  addClusters(clusters: readonly Cluster[]): void {
    this.clusters.push(...clusters)
    this.clusters.splice(0, Math.max(0, this.clusters.length - DIAGNOSED_CLUSTERS))
  }
}
