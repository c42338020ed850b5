import type { Distribution } from '../../../fixture/launch/index.ts'
import { KafkaServer } from '../../../fixture/launch/process/kafka-server.ts'
import type { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import type { NodeAddresses, NodeOptions, ProcessNode } from './process-node.ts'

/** There is no timeout, because a fault may keep a starting node from reaching the quorum. */
const STARTUP = { intervalMs: 100, timeoutMs: Infinity }
const CONTROLLED_SHUTDOWN_TIMEOUT_MS = 15_000

/** An Apache Kafka broker that faults can kill, pause and restart. */
export class KafkaNode implements ProcessNode {
  readonly id: number
  readonly name: string
  readonly isVoter: boolean
  readonly addresses: NodeAddresses
  readonly directories: readonly string[]
  readonly #server: KafkaServer
  readonly #onDied: (output: string) => void
  #process: LaunchedProcess | null = null
  #isPaused = false

  constructor(distribution: Distribution, { layout, clusterId, onDied, ...options }: NodeOptions) {
    this.id = layout.id
    this.name = layout.name
    this.isVoter = layout.isVoter
    this.addresses = layout.addresses
    this.directories = layout.directories
    this.#onDied = onDied
    const [logDir = ''] = layout.directories
    const node = { id: layout.id, port: layout.addresses.client.port, logDir }
    const properties = { ...options.properties, ...ownProperties(layout.addresses) }
    this.#server = new KafkaServer({ ...node, distribution, clusterId, properties })
  }

  get isUp(): boolean {
    return this.#process !== null
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  /** Resolves when the broker is unfenced or has been killed. Rejects if it exits before that. */
  async start(): Promise<void> {
    await this.#server.format()
    const started = this.#server.launch()
    this.#process = started
    this.#isPaused = false
    void started.exited.then(() => {
      if (this.#process !== started) return
      this.#process = null
      this.#onDied(started.output.trim())
    })
    const isSettled = async (): Promise<boolean> =>
      this.#process === started
        ? !this.#isPaused && (await this.#server.liveBrokerIds()).includes(this.id)
        : started.child.exitCode === null
    await started.waitUntil('join the cluster', isSettled, STARTUP)
  }

  async kill(): Promise<void> {
    await this.#release()?.stop('SIGKILL')
  }

  async shutdown(): Promise<void> {
    this.resume()
    await this.#release()?.stop('SIGTERM', CONTROLLED_SHUTDOWN_TIMEOUT_MS)
  }

  pause(): void {
    if (this.#process === null || this.#isPaused) return
    this.#isPaused = true
    this.#process.kill('SIGSTOP')
  }

  resume(): void {
    if (!this.#isPaused) return
    this.#isPaused = false
    this.#process?.kill('SIGCONT')
  }

  abandon(): void {
    this.#process?.kill()
  }

  /** Forgets the current process, so that its exit is not reported as a crash. */
  #release(): LaunchedProcess | null {
    const running = this.#process
    this.#process = null
    this.#isPaused = false
    return running
  }
}

/** Apache Kafka advertises its controller listener too, so that must also point to the proxy. */
function ownProperties({
  host,
  client,
  controller,
}: NodeAddresses): Readonly<Record<string, string>> {
  const advertised = [`PLAINTEXT://${host}:${client.proxyPort}`]
  if (controller !== null) advertised.push(`CONTROLLER://${host}:${controller.proxyPort}`)
  return {
    'advertised.listeners': advertised.join(','),
    'share.coordinator.state.topic.min.isr': '1',
    'transaction.state.log.min.isr': '1',
  }
}
