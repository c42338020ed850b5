import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { poll } from '../../src/real/until.ts'
import type { Step } from './pipeline.ts'
import { readElapsedSeconds, type Result } from './report.ts'
import type { Executor } from './scheduler.ts'
import { createEnvironment } from './work-directory.ts'

const STOP_TIMEOUT_MS = 2000
const BACKGROUND_NICENESS = 10
/**
 * Bash prints the CPU time, which Node cannot measure for a child. The session gets the niceness
 * too, because Linux shares the CPU between sessions first.
 */
const WRAPPER = `
  command=$1 log=$2 niceness=$3 TIMEFORMAT='%0U %0S'
  ((niceness == 0)) || echo "$niceness" >/proc/self/autogroup
  time nice -n "$niceness" bash -euo pipefail -c "$command" &>"$log"`

/** Runs each step as a process group, in a session of its own. */
export class StepProcesses implements Executor {
  readonly #directory: string
  readonly #env: NodeJS.ProcessEnv
  readonly #runningGroups = new Set<number>()

  constructor(directory: string, isComplete: boolean) {
    this.#directory = directory
    this.#env = createEnvironment(directory, isComplete)
  }

  async run(step: Step): Promise<Result> {
    const { name, sharing, command } = step
    const start = readElapsedSeconds()
    const log = join(this.#directory, `${name}.log`)
    writeFileSync(log, '')

    const niceness = sharing === 'background' ? BACKGROUND_NICENESS : 0
    const child = spawn('bash', ['-c', WRAPPER, name, command, log, String(niceness)], {
      env: this.#env,
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe'],
    })

    this.#runningGroups.add(child.pid!)
    const [[code], times] = await Promise.all([once(child, 'exit'), text(child.stderr)])
    this.#runningGroups.delete(child.pid!)

    const [, user = 0, system = 0] = /^(\d+) (\d+)$/m.exec(times) ?? []
    return {
      step,
      outcome: code === 0 ? 'passed' : 'failed',
      output: readFileSync(log, 'utf8'),
      seconds: { start, wall: readElapsedSeconds() - start, cpu: Number(user) + Number(system) },
    }
  }

  async stop(): Promise<void> {
    const groups = [...this.#runningGroups].map((pid) => -pid)
    const signalAll = (signal: NodeJS.Signals | 0): number =>
      [...groups, ...this.#findProcesses()].filter((pid) => sendSignal(pid, signal)).length

    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      if (signalAll(signal) === 0) return
      await poll({ timeoutMs: STOP_TIMEOUT_MS }, () => signalAll(0) === 0)
    }
  }

  /** Tests start some processes in sessions of their own. They all inherit CI_RUN_DIRECTORY. */
  #findProcesses(): number[] {
    const variable = `CI_RUN_DIRECTORY=${this.#directory}`

    return readdirSync('/proc')
      .map(Number)
      .filter((pid) => pid > 0 && readVariables(pid).includes(variable))
  }
}

/** A process that has ended, or that belongs to another user, has no variables. */
function readVariables(pid: number): string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0')
  } catch {
    return []
  }
}

/** Returns false if the process or group has ended. */
function sendSignal(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal)
  } catch {
    return false
  }
}
