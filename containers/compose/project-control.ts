// Serves the control API and the dashboard of each cluster of a project.
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import type { HttpOptions } from '../../src/base/http-options.ts'
import { formatHttpUrl } from '../../src/base/http-url.ts'
import type { ControlServer } from '../../fixture/index.ts'
import { startDashboard, warnIfExposed } from '../../fixture/internal.ts'
import { findSecuredServer } from '../servers/cluster-services.ts'
import type { KafkaCluster } from '../servers/kafka-clusters.ts'
import { findKafkaUis, type KafkaUi } from './kafka-uis.ts'
import { isLocalHost } from '../network/local-hosts.ts'
import type { ProjectPlan } from '../servers/plan.ts'
import { LOOPBACK, PortForwarder } from '../network/port-forwarder.ts'
import type { RunningProject } from '../servers/running-project.ts'

export interface ProjectControlOptions {
  /** The port of the first cluster. The others follow it, unless it is 0. */
  readonly controlPort?: number | undefined
  readonly dashboardPort?: number | undefined
  /** Default: only in place of a Kafka UI, and only if that bypasses no protection. */
  readonly dashboard?: boolean | undefined
  readonly host?: string | undefined
  readonly allowedHosts: readonly string[]
  /** Called only if a server would check the token. Throws `ConfigError`. */
  readonly readToken: () => string | undefined
  readonly log: (service: string, line: string) => void
}

export interface ClusterControl {
  readonly cluster: KafkaCluster
  readonly control: ControlServer | null
  readonly dashboardUrls: readonly string[]
}

export class ProjectControl {
  token: string | undefined
  readonly #plan: ProjectPlan
  readonly #options: ProjectControlOptions
  readonly #clusters: readonly KafkaCluster[]
  readonly #isRequested: boolean
  readonly #uis: readonly KafkaUi[]
  readonly #forwarders: PortForwarder[] = []

  /** Adds a note to each Kafka UI in the plan. Throws `ConfigError`. */
  constructor(plan: ProjectPlan, options: ProjectControlOptions) {
    const { controlPort, dashboardPort, dashboard } = options
    this.#plan = plan
    this.#options = options
    this.#clusters = plan.clusters.filter(({ brokers }) => brokers.length > 0)
    this.#isRequested = dashboard === true || (controlPort ?? dashboardPort) !== undefined

    if (dashboard === false && dashboardPort !== undefined) {
      throw new ConfigError('--no-dashboard cannot be used with --dashboard-port')
    }
    if (this.#isRequested && this.#clusters.length === 0) {
      throw new ConfigError(
        'The control API and the dashboard need a broker, but no selected service is one',
      )
    }
    if (this.#isRequested) this.token = options.readToken()

    const uis = dashboard === false || dashboardPort !== undefined ? [] : findKafkaUis(plan)
    this.#uis = uis.filter((ui) => this.#admit(ui))
  }

  get hasServers(): boolean {
    return this.#isRequested || this.#uis.length > 0
  }

  /** The servers close with their clusters. Throws `KafketteError` if a requested port is in use. */
  async serve(running: RunningProject): Promise<readonly ClusterControl[]> {
    const served: ClusterControl[] = []
    for (const cluster of this.#clusters) {
      const { controlPort: port } = this.#options
      const k = running.clusterOf(cluster)
      k.components.trace?.hide({ token: this.token })

      const control =
        port === undefined ? null : await k.control(this.#httpOf(cluster, 'control API', port))
      served.push({ cluster, control, dashboardUrls: await this.#serveDashboard(cluster, running) })
    }
    return served
  }

  close(): void {
    for (const forwarder of this.#forwarders) forwarder.close()
  }

  #admit({ cluster, port, isRestricted, notes }: KafkaUi): boolean {
    const reject = (reason: string): false => {
      notes.push({ level: 'warning', text: `the dashboard does not take port ${port}: ${reason}` })
      return false
    }
    try {
      this.token ??= this.#options.readToken()
    } catch (error) {
      return reject(messageOf(error))
    }

    const secured = findSecuredServer(this.#plan, cluster)
    const text = `the dashboard takes its port ${port}`
    if (this.token !== undefined || (secured === undefined && !isRestricted)) {
      notes.push({ level: 'info', text })
      return true
    }

    const protection = secured
      ? `the security of ${secured.service.name}`
      : "this UI's login or restrictions"
    if (this.#options.dashboard !== true) {
      return reject(
        `it would bypass ${protection}. Add --token-file, or --dashboard for open access`,
      )
    }
    notes.push({ level: 'warning', text: `${text} without a token, and bypasses ${protection}` })
    return true
  }

  /** An HTTP server binds to the loopback interface unless the user chose its port. */
  #httpOf(cluster: KafkaCluster, name: string, firstPort: number | undefined): HttpOptions {
    const { host = LOOPBACK, allowedHosts } = this.#options
    const http = {
      host: firstPort === undefined || host === 'localhost' ? LOOPBACK : host,
      port: firstPort ? firstPort + this.#clusters.indexOf(cluster) : 0,
      allowedHosts,
      token: this.token,
    }

    if (findSecuredServer(this.#plan, cluster) !== undefined) warnIfExposed(name, http)
    return http
  }

  /** On the port of a UI, the dashboard loads when its first viewer connects. */
  async #serveDashboard(
    cluster: KafkaCluster,
    running: RunningProject,
  ): Promise<readonly string[]> {
    const { dashboard, dashboardPort } = this.#options
    const title = `Compose project ${this.#plan.project.name}`
    let server: Promise<ControlServer> | undefined
    const open = (): Promise<ControlServer> =>
      (server ??= startDashboard(running.clusterOf(cluster), {
        title,
        http: this.#httpOf(cluster, 'dashboard', dashboardPort),
      }))

    const urls: string[] = []
    for (const ui of this.#uis.filter((each) => each.cluster === cluster)) {
      const url = await this.#publish(ui, open)
      if (url !== null) urls.push(url)
    }

    // Count traffic from the start, so that the map includes clients from before the first viewer.
    if (urls.length > 0) running.clusterOf(cluster).components.faults.countTraffic()

    const isRequested = dashboard === true || dashboardPort !== undefined
    return urls.length === 0 && isRequested ? [(await open()).url] : urls
  }

  /** Returns null if the port is not available, as when the real UI runs in Docker. */
  async #publish(
    { service, hostIp, port }: KafkaUi,
    open: () => Promise<ControlServer>,
  ): Promise<string | null> {
    // The dashboard can do more than a UI, so other machines need the token.
    const host = this.token === undefined ? LOOPBACK : this.#plan.network.bindAddressOf(hostIp)
    const warn = (text: string): void => this.#options.log(service.name, `warning: ${text}`)
    const target = async (): Promise<number> => {
      try {
        return (await open()).port
      } catch (error) {
        warn(`the dashboard could not start: ${messageOf(error)}`)
        throw error
      }
    }

    const forwarder = new PortForwarder()
    try {
      await forwarder.listen({ service: 'dashboard', host, port, to: target })
    } catch (error) {
      forwarder.close()
      warn(`${messageOf(error)}. Use --dashboard-port to choose another`)
      return null
    }

    forwarder.open()
    this.#forwarders.push(forwarder)
    return formatHttpUrl(isLocalHost(host) ? 'localhost' : host, port)
  }
}
