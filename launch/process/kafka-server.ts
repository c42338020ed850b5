import { existsSync, mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ClientConnection } from '../../src/client/network/connection.ts'
import { NodeClock } from '../../src/real/node-clock.ts'
import { NodeNetwork } from '../../src/real/node-network.ts'
import { metadataApi } from '../../src/wire/messages/03-metadata.ts'
import type { Distribution, ToolName } from './distribution.ts'
import { LaunchedProcess } from './launched-process.ts'
import { HOST, writeProperties, type Properties } from './properties.ts'

const METADATA_VERSION = 9
const METADATA_TIMEOUT_MS = 1000

export interface KafkaServerOptions {
  readonly distribution: Distribution
  readonly clusterId: string
  readonly id: number
  /** The port of the client listener. */
  readonly port: number
  /** The first log directory. The properties file is written next to it. */
  readonly logDir: string
  readonly properties: Properties
}

/** Launches one node of Kafkette or Apache Kafka. It can be launched again on the same data. */
export class KafkaServer {
  readonly #options: KafkaServerOptions
  readonly #file: string

  constructor(options: KafkaServerOptions) {
    this.#options = options
    this.#file = writeProperties(`${options.logDir}.properties`, options.properties)
  }

  /** Formats the storage if it is new or has been wiped. */
  async format(): Promise<void> {
    const { clusterId, logDir } = this.#options
    if (existsSync(join(logDir, 'meta.properties'))) return
    mkdirSync(logDir, { recursive: true })
    await this.#run('storage', ['format', '-t', clusterId, '-c', this.#file]).succeeded()
  }

  /** Returns without waiting for the node to become ready. */
  launch(): LaunchedProcess {
    return this.#run('server', [this.#file])
  }

  /** The unfenced brokers in this node's metadata, or none if it does not respond. */
  liveBrokerIds(): Promise<readonly number[]> {
    const connection = new ClientConnection({
      network: new NodeNetwork(),
      clock: new NodeClock(),
      address: { host: HOST, port: this.#options.port },
      clientId: 'launcher',
    })
    const body = { topics: [], allowAutoTopicCreation: false }
    return new Promise((resolve) => {
      connection.request(
        metadataApi,
        METADATA_VERSION,
        body,
        METADATA_TIMEOUT_MS,
        (_, response) => {
          connection.close()
          resolve(response?.brokers.map(({ nodeId }) => nodeId) ?? [])
        },
      )
    })
  }

  #run(tool: ToolName, args: readonly string[]): LaunchedProcess {
    const { distribution, id, logDir } = this.#options
    return new LaunchedProcess([...distribution.command(tool), ...args], {
      name: `${distribution.name} ${tool} (node ${id})`,
      cwd: dirname(logDir),
      detached: true,
      // Kafkette would read these as broker settings, and Apache Kafka would not.
      env: Object.fromEntries(
        Object.entries(process.env).filter(([name]) => !name.startsWith('KAFKA_')),
      ),
    })
  }
}
