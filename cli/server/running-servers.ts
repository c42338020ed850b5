// The files through which `server-stop` finds the nodes that `server` runs for this user. A file
// lock shows that a node is running, because a process ID may have been reused.
import { randomUUID } from 'node:crypto'
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  cacheDirectory,
  contentOf,
  directoryOwner,
  lockDirectory,
} from '../../src/real/data-directory.ts'
import { writeAtomically } from '../../src/real/detached-cluster.ts'
import { removeTree } from '../../src/real/remove-files.ts'

const NODE_FILE = 'node.json'
const STOP_FILE = 'stop'
const STOP_POLL_MS = 100

export interface NodeDescription {
  readonly nodeId: number
  /** As in `process.roles`. */
  readonly roles: readonly string[]
}

export class RunningServer {
  readonly node: NodeDescription
  readonly #directory: string

  private constructor(directory: string, node: NodeDescription) {
    this.#directory = directory
    this.node = node
  }

  /** Registers this process until it exits. Throws if the cache directory is not writable. */
  static register(node: NodeDescription, onStopRequest: () => void): void {
    // Removes the entries of the servers that were killed.
    RunningServer.list()

    const directory = join(registryDirectory(), randomUUID())
    const unlock = lockDirectory(directory)
    process.once('exit', () => {
      unlock()
      removeTree(directory)
    })
    writeAtomically(join(directory, NODE_FILE), JSON.stringify(node))

    // Unlike a signal, a file also gives a clean shutdown on Windows.
    const stopFile = join(directory, STOP_FILE)
    setInterval(() => existsSync(stopFile) && onStopRequest(), STOP_POLL_MS).unref()
  }

  static list(): readonly RunningServer[] {
    const root = registryDirectory()

    return (existsSync(root) ? readdirSync(root) : []).flatMap((name) => {
      const directory = join(root, name)
      // The file is written after the lock is taken, so an entry without it is left alone.
      const text = contentOf(join(directory, NODE_FILE))
      if (text === '') return []
      const server = new RunningServer(directory, JSON.parse(text) as NodeDescription)
      if (server.owner() !== null) return server

      removeTree(directory)
      return []
    })
  }

  /** Null once the process has exited. `pid` is absent for another PID namespace. */
  owner(): { readonly pid?: number } | null {
    try {
      return directoryOwner(this.#directory)
    } catch (error) {
      // The process removes its directory when it exits.
      if (existsSync(this.#directory)) throw error
      return null
    }
  }

  requestStop(): void {
    try {
      writeFileSync(join(this.#directory, STOP_FILE), '')
    } catch (error) {
      if (this.owner() !== null) throw error
    }
  }
}

function registryDirectory(): string {
  return join(cacheDirectory(), 'servers')
}
