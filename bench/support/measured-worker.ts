import { spawn, type ChildProcess } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { KafketteError } from '../../src/base/errors.ts'
import { onExit } from '../../chaos/real/on-exit.ts'
import { removeDirectory, temporaryDirectory } from '../../fixture/node/data-directory.ts'
import { findFreePort } from '../../src/real/free-port.ts'
import type { Contender } from './contenders.ts'
import { cpuMs, residentMib } from './process-figures.ts'

const HOST = '127.0.0.1'
const ASK_MS = 5
const KEPT_OUTPUT_BYTES = 4000
const STRING_CONVERTER = 'org.apache.kafka.connect.storage.StringConverter'

/** A distributed Connect worker as a process of its own; both contenders get the same file. */
export class MeasuredWorker implements AsyncDisposable {
  readonly url: string
  /** From the start of the process until it answers about connectors. */
  readyMs = Number.NaN
  readonly #child: ChildProcess
  readonly #directory: string
  readonly #release: () => void
  #output = ''

  private constructor(contender: Contender, directory: string, file: string, url: string) {
    this.url = url
    this.#directory = directory
    this.#child = spawn(contender.program, [...contender.parameters, file], {
      cwd: directory,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    this.#release = onExit(() => this.#child.kill('SIGKILL'))
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on('data', (text: Buffer) => {
        this.#output = (this.#output + text.toString()).slice(-KEPT_OUTPUT_BYTES)
      })
    }
  }

  /** Resolves when it is ready. Each has internal topics of its own. */
  static async start(
    contender: Contender,
    bootstrapServers: string,
    group: string,
  ): Promise<MeasuredWorker> {
    const url = `http://${HOST}:${await findFreePort(HOST)}`
    const directory = temporaryDirectory()
    const properties: Readonly<Record<string, string>> = {
      'bootstrap.servers': bootstrapServers,
      'group.id': group,
      'key.converter': STRING_CONVERTER,
      'value.converter': STRING_CONVERTER,
      'config.storage.topic': `${group}-configs`,
      'offset.storage.topic': `${group}-offsets`,
      'status.storage.topic': `${group}-status`,
      'config.storage.replication.factor': '1',
      'offset.storage.replication.factor': '1',
      'status.storage.replication.factor': '1',
      listeners: url,
    }
    const file = join(directory, 'connect-distributed.properties')
    const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(file, lines.join(''))
    const fromMs = performance.now()
    const worker = new MeasuredWorker(contender, directory, file, url)
    while (!(await worker.#isReady())) await pause(ASK_MS)
    worker.readyMs = performance.now() - fromMs
    return worker
  }

  residentMib(): number {
    return residentMib(this.#child.pid)
  }

  cpuMs(): number {
    return cpuMs(this.#child.pid)
  }

  async put(name: string, config: Readonly<Record<string, string>>): Promise<void> {
    const response = await fetch(`${this.url}/connectors/${name}/config`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name, ...config }),
    })
    if (!response.ok) throw new KafketteError('CONNECT_REST', await response.text())
  }

  /** Safe to call twice. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.signalCode !== null) return
    this.#release()
    const ended = new Promise((resolve) => this.#child.once('close', resolve))
    this.#child.kill('SIGKILL')
    await ended
    removeDirectory(this.#directory)
  }

  async #isReady(): Promise<boolean> {
    if (this.#child.exitCode !== null) {
      throw new KafketteError('CONNECT_START', `the worker ended: ${this.#output.trim()}`)
    }
    try {
      return (await fetch(`${this.url}/health`)).ok
    } catch {
      return false
    }
  }
}
