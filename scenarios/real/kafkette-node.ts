import type { NodeStatus } from '../../broker/index.ts'
import { Broker, type ProcessBroker } from '../../fixture/internal.ts'
import type { NodeEvent } from '../../src/ports/events.ts'
import { NodeDisks } from './node-disks.ts'
import type { NodeLayout } from './node-layout.ts'
import type { NodeAddresses, ProcessNode } from './process-node.ts'

export interface KafketteNodeOptions {
  /** The class, which is loaded lazily. */
  readonly runner: typeof ProcessBroker
  readonly layout: NodeLayout
  readonly clusterId: string
  readonly properties: Readonly<Record<string, string>>
  readonly startTimeoutMs: number
  readonly onEvent: (event: NodeEvent) => void
  /** Called when the process exits without being stopped. */
  readonly onDied: (reason: string) => void
  /** Called instead of `onDied` when the node shuts down because of an injected disk failure. */
  readonly onDiskFailure: (node: ProcessNode) => void
}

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

  constructor({ layout, runner: Runner, ...options }: KafketteNodeOptions) {
    this.id = layout.id
    this.name = layout.name
    this.isVoter = layout.isVoter
    this.addresses = layout.addresses
    this.directories = layout.directories
    this.disks = new NodeDisks(layout.directories.length)
    const { name } = layout
    const spec = {
      clusterId: options.clusterId,
      properties: options.properties,
      isTemporary: true,
    }
    this.#broker = new Broker({
      id: layout.id,
      host: layout.addresses.host,
      port: layout.addresses.client.proxyPort,
      startTimeoutMs: options.startTimeoutMs,
      describeQuorum: () => 'check the other nodes of the cluster',
      run: () =>
        new Runner({
          id: layout.id,
          spec,
          disks: this.disks,
          onEvent: (event) => {
            if (event.kind === 'node.failed') this.#hasDiskFailure = this.disks.hasFailed
            options.onEvent({ ...event, node: name })
          },
          onDied: (reason) => {
            if (!this.#broker.died()) return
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

  status(): Promise<NodeStatus | null> {
    return this.#isPaused ? Promise.resolve(null) : this.#broker.status()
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
    if (!this.isUp) return
    try {
      process.kill(this.#broker.pid, 'SIGKILL')
    } catch {
      // The process has already exited.
    }
  }
}
