import { fstatSync } from 'node:fs'
import { isatty } from 'node:tty'

/** Bounds a client's close after a signal, because the cluster may be down. */
export const INTERRUPTED_CLOSE_MS = 5000

export interface StopRequest {
  /** Resolves with the reason, such as the signal name. */
  readonly requested: Promise<string>
  readonly signal: AbortSignal
  readonly request: (reason: string) => void
  /** Removes the listeners so that they do not keep the process alive. */
  readonly release: () => void
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK'] as const
export const INTERRUPTED = 130
/** npm forwards the terminal's Ctrl-C, so the process receives it twice within this time. */
export const REPEAT_GRACE_MS = 1000

/**
 * Listens for Ctrl-C, SIGTERM, a closed terminal and, optionally, the end of a pipe on standard
 * input. A second signal exits immediately with code 130.
 */
export function listenForShutdown(options: {
  readonly stopsOnStdinEnd: boolean
  /** Ignores a second signal for this long. */
  readonly repeatGraceMs?: number
}): StopRequest {
  const { promise, resolve } = Promise.withResolvers<string>()
  const abort = new AbortController()
  let requestedMs = Infinity
  const request = (reason: string): void => {
    requestedMs = Math.min(requestedMs, performance.now())
    abort.abort()
    resolve(reason)
  }
  const ignoresHangup = isDetached()
  const onSignal = (name: NodeJS.Signals): void => {
    if (name === 'SIGHUP' && ignoresHangup) return
    if (performance.now() - requestedMs >= (options.repeatGraceMs ?? 0)) process.exit(INTERRUPTED)
    request(name)
  }
  const onStdinEnd = (): void => request('standard input closed')
  for (const name of SIGNALS) process.on(name, onSignal)
  const readsStdin = options.stopsOnStdinEnd && hasInputPipe()
  if (readsStdin) {
    for (const event of ['end', 'close', 'error']) process.stdin.once(event, onStdinEnd)
    process.stdin.resume()
  }
  return {
    requested: promise,
    signal: abort.signal,
    request,
    release: () => {
      for (const name of SIGNALS) process.off(name, onSignal)
      if (readsStdin) process.stdin.destroy()
    },
  }
}

/** A background job has /dev/null, which ends at once, or a terminal, which it must not read. */
function hasInputPipe(): boolean {
  const input = fstatSync(0)
  return !input.isCharacterDevice() && !input.isFile()
}

/**
 * Whether the process was started as `nohup` starts it: with no terminal, and its output in a file
 * or /dev/null. Node resets an inherited SIG_IGN at start-up, so the streams are the only evidence.
 */
function isDetached(): boolean {
  if (process.platform === 'win32' || [0, 1, 2].some((fd) => isatty(fd))) return false
  const output = fstatSync(1)
  return output.isFile() || output.isCharacterDevice()
}
