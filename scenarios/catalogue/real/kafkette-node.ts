import type { NodeStatus } from '../../../broker/index.ts'
import { Broker, type ProcessBroker } from '../../../fixture/internal.ts'
import { signalProcess } from '../../../src/real/process-tree.ts'
import { NodeDisks } from './node-disks.ts'
import type { NodeAddresses, NodeOptions, ProcessNode } from './process-node.ts'

/** Long enough for a node that restarts while a fault has taken down the quorum. */
const START_TIMEOUT_MS = 120_000

/** A Kafkette broker process that faults can kill, pause and restart. */
export class KafketteNode implements ProcessNode {
  readonly id: number
  readonly name: string
  readonly isVoter: boolean
  readonly addresses: NodeAddresses
  readonly directories: readonly string[]
  readonly disks: NodeDisks
  readonly #broker: Broker
  #isPaused = false
  #hasDiskFailure = false

  /** `Runner` is a parameter because it is loaded lazily. */
  constructor(
    Runner: typeof ProcessBroker,
    { layout, clusterId, properties, ...options }: NodeOptions,
  ) {
    this.id = layout.id
    this.name = layout.name
    this.isVoter = layout.isVoter
    this.addresses = layout.addresses
    this.directories = layout.directories
    this.disks = new NodeDisks(layout.directories.length)
    this.#broker = new Broker({
      id: layout.id,
      host: layout.addresses.host,
      port: layout.addresses.client.proxyPort,
      startTimeoutMs: START_TIMEOUT_MS,
      describeQuorum: () => 'check the other nodes of the cluster',
      run: () =>
        new Runner({
          id: layout.id,
          spec: { clusterId, properties, isTemporary: true },
          disks: this.disks,
          onEvent: (event) => {
            if (event.kind === 'node.failed') this.#hasDiskFailure = this.disks.hasFailed
            options.onEvent({ ...event, node: layout.name })
          },
          onDied: (reason) => {
            if (!this.#broker.died(reason)) return
            if (this.#hasDiskFailure) options.onDiskFailure(this)
            else options.onDied(reason)
          },
        }),
    })
  }

  get isUp(): boolean {
    return this.#broker.isRunning
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  sampledMessages(sinceMs: number): ReturnType<Broker['sampledMessages']> {
    return this.#isPaused ? Promise.resolve(null) : this.#broker.sampledMessages(sinceMs)
  }

  status(): Promise<NodeStatus | null> {
    return this.#isPaused ? Promise.resolve(null) : this.#broker.detailedStatus()
  }

  start(): Promise<void> {
    this.#isPaused = false
    this.#hasDiskFailure = false
    this.disks.beginIncarnation()
    return this.#broker.start()
  }

  kill(): Promise<void> {
    this.#isPaused = false
    return this.#broker.kill()
  }

  shutdown(): Promise<void> {
    this.resume()
    return this.#broker.stop()
  }

  pause(): void {
    if (!this.isUp || this.#isPaused) return
    process.kill(this.#broker.pid, 'SIGSTOP')
    this.#isPaused = true
  }

  resume(): void {
    if (!this.#isPaused) return
    this.#isPaused = false
    if (this.isUp) process.kill(this.#broker.pid, 'SIGCONT')
  }

  abandon(): void {
    if (this.isUp) signalProcess(this.#broker.pid, 'SIGKILL')
  }
}
