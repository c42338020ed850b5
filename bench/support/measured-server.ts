import { spawn, type ChildProcess } from 'node:child_process'
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseBrokerConfig } from '../../broker/config/config.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { onExit } from '../../chaos/real/on-exit.ts'
import { newClusterId } from '../../fixture/node/cluster-file.ts'
import { removeDirectory, temporaryDirectory } from '../../fixture/node/data-directory.ts'
import { formatStorage } from '../../fixture/server/format-storage.ts'
import { findFreePort } from '../../src/real/free-port.ts'
import type { Contender } from './contenders.ts'
import { cpuMs, residentMib } from './process-figures.ts'

const HOST = '127.0.0.1'
/**
 * A broker that was killed may register again when its session has ended, in Kafka as here. It is 9 s by default and would
 * hide what is measured.
 */
const SESSION = {
  'broker.session.timeout.ms': '2000',
  'broker.heartbeat.interval.ms': '300',
}
const KEPT_OUTPUT_BYTES = 4000

/**
 * One node, broker and controller, as a process of its own that is started, killed and started again on the same data. Both
 * contenders get the same file with Kafka's settings.
 */
export class MeasuredServer implements AsyncDisposable {
  readonly bootstrapServers: string
  readonly dataDirectory: string
  readonly #contender: Contender
  readonly #directory: string
  readonly #file: string
  readonly #release = onExit(() => this.#child?.kill('SIGKILL'))
  #child: ChildProcess | null = null
  #output = ''

  private constructor(contender: Contender, directory: string, port: number) {
    this.#contender = contender
    this.#directory = directory
    this.#file = join(directory, 'server.properties')
    this.dataDirectory = join(directory, 'data')
    this.bootstrapServers = `${HOST}:${port}`
  }

  /** A formatted node that does not run yet. */
  static async create(contender: Contender): Promise<MeasuredServer> {
    const port = await findFreePort(HOST)
    const controllerPort = await findFreePort(HOST)
    const server = new MeasuredServer(contender, temporaryDirectory(), port)
    const properties = {
      'process.roles': 'broker,controller',
      'node.id': '1',
      'controller.quorum.voters': `1@${HOST}:${controllerPort}`,
      listeners: `PLAINTEXT://${HOST}:${port},CONTROLLER://${HOST}:${controllerPort}`,
      'controller.listener.names': 'CONTROLLER',
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
      'log.dirs': server.dataDirectory,
      'offsets.topic.replication.factor': '1',
      ...SESSION,
    }
    const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(server.#file, lines.join(''))
    formatStorage({
      config: parseBrokerConfig(properties),
      clusterId: newClusterId(),
      ignoreFormatted: false,
      voters: null,
      say: () => undefined,
    })
    return server
  }

  /** The process is there; whether it serves is for the caller to find out. */
  start(): void {
    const { program, parameters } = this.#contender
    const child = spawn(program, [...parameters, this.#file], {
      cwd: this.#directory,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text: Buffer) => {
        this.#output = (this.#output + text.toString()).slice(-KEPT_OUTPUT_BYTES)
      })
    }
    child.once('error', (error) => {
      this.#output += error.message
    })
    this.#child = child
  }

  /** Throws with what it said when the process has ended. */
  assertRuns(): void {
    const child = this.#child
    if (child?.exitCode === null && child.signalCode === null) return
    throw new KafketteError('BROKER_START', `${this.#contender.name} ended: ${this.#output.trim()}`)
  }

  /** Resolves when the process that runs now is over. */
  async ended(): Promise<void> {
    const child = this.#child
    if (child !== null && child.exitCode === null && child.signalCode === null) {
      await new Promise((resolve) => child.once('close', resolve))
    }
  }

  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    const child = this.#child
    this.#child = null
    if (child === null || child.exitCode !== null || child.signalCode !== null) return
    const ended = new Promise((resolve) => child.once('close', resolve))
    child.kill(signal)
    await ended
  }

  /** Memory that is resident now; NaN where there is no /proc. */
  residentMib(): number {
    return residentMib(this.#child?.pid)
  }

  /** Files and sockets that are open now; NaN where there is no /proc. */
  openFiles(): number {
    try {
      return readdirSync(`/proc/${this.#child?.pid ?? -1}/fd`).length
    } catch {
      return Number.NaN
    }
  }

  /** Share of one processor that it takes while nobody asks anything, in percent. */
  async idlePercent(overMs: number): Promise<number> {
    const before = this.cpuMs()
    await pause(overMs)
    return (100 * (this.cpuMs() - before)) / overMs
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#release()
    await this.end('SIGKILL')
    removeDirectory(this.#directory)
  }

  /** Processor time since the process began; NaN where there is no /proc. */
  cpuMs(): number {
    return cpuMs(this.#child?.pid)
  }
}
