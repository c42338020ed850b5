import { setTimeout as pause } from 'node:timers/promises'
import type { ProcessNode } from './process-node.ts'

const POLL_MS = 20

/**
 * Starts nodes in the background and stops them. If a fault stops a node during startup, the failed
 * start is not reported.
 */
export class NodeSupervisor {
  readonly #starts = new Map<ProcessNode, Promise<void>>()
  /** Nodes whose startup was interrupted deliberately. */
  readonly #takenDown = new Set<ProcessNode>()
  readonly #onFailed: (node: ProcessNode, error: unknown) => void
  #isClosed = false

  constructor(onFailed: (node: ProcessNode, error: unknown) => void) {
    this.#onFailed = onFailed
  }

  /** The name of a node that is still starting, if any. */
  get starting(): string | null {
    const [node] = this.#starts.keys()
    return node?.name ?? null
  }

  /** Does nothing if the node is up or already starting. */
  start(node: ProcessNode): void {
    if (this.#isClosed || node.isUp || this.#starts.has(node)) return
    this.#starts.set(node, this.#run(node))
  }

  /** Sends SIGKILL, and waits for the exit and for any pending start to settle. */
  kill(node: ProcessNode): Promise<void> {
    return this.#takeDown(node, () => node.kill())
  }

  /** Like `kill`, with a controlled shutdown. */
  shutDown(node: ProcessNode): Promise<void> {
    return this.#takeDown(node, () => node.shutdown())
  }

  /** Kills all nodes, including those that are starting, and prevents further starts. */
  async close(nodes: readonly ProcessNode[]): Promise<void> {
    this.#isClosed = true
    await Promise.all(nodes.map((node) => this.kill(node)))
  }

  async #run(node: ProcessNode): Promise<void> {
    try {
      await node.start()
    } catch (error) {
      if (!this.#takenDown.has(node)) this.#onFailed(node, error)
    } finally {
      this.#starts.delete(node)
    }
  }

  async #takeDown(node: ProcessNode, end: () => Promise<void>): Promise<void> {
    const start = this.#starts.get(node)
    if (start === undefined) return end()
    this.#takenDown.add(node)
    await end()
    const over = start.then(() => true)
    // A pending start may spawn its process later, for example after the previous one has exited.
    while (!(await Promise.race([over, pause(POLL_MS, false)]))) if (node.isUp) await node.kill()
    this.#takenDown.delete(node)
  }
}
