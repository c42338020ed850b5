// Interrupts the main thread when it computes for too long without finishing an event.
import { Worker } from 'node:worker_threads'
import type { CompiledService } from '../modules/program.ts'
import { runOutside } from '../process/context.ts'
import type { SourceLine } from '../runtime.ts'
import { siteOfStack } from './call-sites.ts'

export interface LoopWatchdogOptions {
  /** The CPU time that the process may use between two beats. */
  readonly limitMs: number
  readonly program: Pick<CompiledService, 'locate'>
  /** Called once, on top of the loop's stack. The loop continues if this returns. */
  onLoop(site: SourceLine | null): void
}

const INTERRUPT = 'kafkette.loop-watchdog'
const POLL_MS = 100
/** A poll interval with less CPU time is idle. Otherwise, polling alone would reach the limit. */
const IDLE_CPU_MS = 2
/** In a microtask loop, the user's code is on the stack only part of the time. */
const MAX_SAMPLES = 200

const THREAD = `
const { parentPort, workerData: { beats, limitMs } } = require('node:worker_threads')
let lastBeat = 0
let lastCpuMs = Infinity
let spentMs = 0

function poll() {
  const { user, system } = process.cpuUsage()
  const cpuMs = (user + system) / 1000
  const beat = Atomics.load(beats, 0)
  if (beat !== lastBeat) spentMs = 0
  else if (cpuMs - lastCpuMs > ${IDLE_CPU_MS}) spentMs += cpuMs - lastCpuMs
  lastBeat = beat
  lastCpuMs = cpuMs
  if (spentMs < limitMs) return setTimeout(poll, ${POLL_MS})

  const session = new (require('node:inspector').Session)()
  session.connectToMainThread()
  const expression = 'globalThis[Symbol.for("${INTERRUPT}")](' + beat + ')'
  session.post('Runtime.evaluate', { expression }, () => {
    session.disconnect()
    setTimeout(poll, 1)
  })
}

// A pending inspector request does not keep the thread alive.
parentPort.ref()
poll()
`

/** Call it once, on the main thread. The watchdog does not keep the process running. */
export function startLoopWatchdog(options: LoopWatchdogOptions): { beat(): void } {
  const beats = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  const workerData = { beats, limitMs: options.limitMs }
  // The thread must not inherit preloaded modules or debugger flags.
  const thread = new Worker(THREAD, { eval: true, workerData, execArgv: [], env: {} })
  thread.unref()

  let samples = 0
  let hasReported = false
  const interrupt = (beat: number): void => {
    if (hasReported || beat !== beats[0]) return
    const site = siteOfStack(options.program)
    samples += 1
    if (site === null && samples < MAX_SAMPLES) return

    hasReported = true
    runOutside(() => options.onLoop(site))
  }
  Object.defineProperty(globalThis, Symbol.for(INTERRUPT), { value: interrupt })

  return {
    beat: (): void => {
      Atomics.add(beats, 0, 1)
    },
  }
}
