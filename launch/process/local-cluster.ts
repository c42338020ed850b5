import { join } from 'node:path'
import { newClusterId } from '../../src/real/node-random.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import { findFreePort } from '../../src/real/free-port.ts'
import type { Distribution } from './distribution.ts'
import { KafkaServer } from './kafka-server.ts'
import type { LaunchedProcess } from './launched-process.ts'
import { HOST, serverProperties, type ExtraListener, type Properties } from './properties.ts'

const STARTUP = { intervalMs: 100, timeoutMs: 120_000 }

export interface LocalClusterOptions {
  /** Defaults to 1. */
  readonly brokers?: number
  readonly properties?: Properties
  /** Only for a cluster with one broker. */
  readonly listener?: ExtraListener
  /** A second controller listener, also only for a cluster with one broker. */
  readonly controllerListener?: ExtraListener
  /** Opens a proxy for a broker's port, and returns the port that the broker advertises. */
  readonly proxy?: (port: number) => Promise<number>
}

interface NodePorts {
  readonly id: number
  readonly port: number
  readonly controllerPort: number
  readonly proxyPort?: number
}

/** A cluster in a temporary directory. Every node is a broker and a controller. */
export class LocalCluster implements AsyncDisposable {
  readonly clusterId = newClusterId()
  readonly ports: readonly NodePorts[]
  readonly bootstrapServers: string
  readonly controllers: string
  readonly logDirs: readonly string[]
  readonly #directory = temporaryDirectory()
  readonly #servers: readonly KafkaServer[]
  #processes: readonly LaunchedProcess[] = []

  private constructor(
    distribution: Distribution,
    ports: readonly NodePorts[],
    { properties, brokers: _brokers, proxy: _proxy, ...listeners }: LocalClusterOptions,
  ) {
    this.ports = ports
    this.bootstrapServers = ports
      .map(({ port, proxyPort }) => `${HOST}:${proxyPort ?? port}`)
      .join()
    this.controllers = ports.map(({ controllerPort }) => `${HOST}:${controllerPort}`).join()
    const voters = ports.map(({ id, controllerPort }) => ({ id, port: controllerPort }))
    const cluster = { brokers: ports.length, voters, properties }
    const logDirOf = ({ id }: NodePorts): string => join(this.#directory, `data-${id}`)
    this.logDirs = ports.map(logDirOf)
    this.#servers = ports.map((node) => {
      const logDir = logDirOf(node)
      return new KafkaServer({
        ...node,
        distribution,
        clusterId: this.clusterId,
        logDir,
        properties: serverProperties({ ...node, logDirs: [logDir], ...listeners }, cluster),
      })
    })
  }

  /** Formats the nodes without launching them. */
  static async create(
    distribution: Distribution,
    options: LocalClusterOptions = {},
  ): Promise<LocalCluster> {
    const ports: NodePorts[] = []
    for (let id = 1; id <= (options.brokers ?? 1); id += 1) {
      const [port, controllerPort] = [await findFreePort(HOST), await findFreePort(HOST)]
      ports.push({ id, port, controllerPort, proxyPort: await options.proxy?.(port) })
    }
    const cluster = new LocalCluster(distribution, ports, options)
    return await cluster.#stopOnError(async () => {
      for (const server of cluster.#servers) await server.format()
    })
  }

  /** Formats and launches the nodes, and waits until they are ready. */
  static async start(
    distribution: Distribution,
    options: LocalClusterOptions = {},
  ): Promise<LocalCluster> {
    const cluster = await LocalCluster.create(distribution, options)
    cluster.launch()
    return await cluster.#stopOnError(() => cluster.untilReady())
  }

  /** Resolves when every node lists all brokers. Rejects with the output of a node that failed. */
  async untilReady(intervalMs = STARTUP.intervalMs): Promise<void> {
    const ready = this.#servers.map((server, index) => {
      const isReady = async () => (await server.liveBrokerIds()).length === this.ports.length
      return this.process(index).waitUntil('join the cluster', isReady, { ...STARTUP, intervalMs })
    })
    await Promise.all(ready)
  }

  /** Launches every node and returns immediately. Earlier processes must have exited. */
  launch(): void {
    this.#processes = this.#servers.map((server) => server.launch())
  }

  /** Launches one node again and returns immediately. Its earlier process must have exited. */
  relaunch(index: number): void {
    this.#processes = this.#servers.map((server, at) =>
      at === index ? server.launch() : this.process(at),
    )
  }

  /** The most recently launched process of a node. */
  process(index = 0): LaunchedProcess {
    const found = this.#processes[index]
    if (found === undefined) throw new RangeError(`Node ${index + 1} has not been launched`)
    return found
  }

  /** Kills the nodes and deletes their data. */
  async stop(): Promise<void> {
    await Promise.all(this.#processes.map((node) => node.stop('SIGKILL')))
    removeDirectory(this.#directory)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  async #stopOnError(step: () => Promise<unknown>): Promise<this> {
    try {
      await step()
      return this
    } catch (error) {
      await this.stop()
      throw error
    }
  }
}
