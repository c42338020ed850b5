import { createLogUpdate } from 'log-update'

const BAR_CHARS = 24
/** Interval between progress lines when the output is not a terminal. */
const LINE_EVERY_MS = 10_000
const BAR_EVERY_MS = 100

export interface CampaignProgress {
  show(done: number, note: string): void
  /** Prints a permanent line above the bar. */
  print(line: string): void
  end(): void
}

/** Shows a bar on a terminal and plain lines otherwise. Standard output is left for the result. */
export function createProgress(
  total: number,
  unit: string,
  stream = process.stderr,
): CampaignProgress {
  const bar = stream.isTTY ? createLogUpdate(stream) : null
  const fromMs = performance.now()
  let shownAtMs = bar === null ? fromMs : -Infinity
  const print = (line: string): void => {
    if (bar === null) stream.write(`${line}\n`)
    else bar.persist(line)
  }
  const show = (done: number, note: string): void => {
    const nowMs = performance.now()
    const everyMs = bar === null ? LINE_EVERY_MS : done < total ? BAR_EVERY_MS : 0
    if (nowMs - shownAtMs < everyMs) return
    shownAtMs = nowMs
    const left = timeLeft(done, total, nowMs - fromMs)
    if (bar === null) return print(`${done} of ${total} ${unit}, ${note}, ${left}`)
    const full = Math.round((done / Math.max(1, total)) * BAR_CHARS)
    const cells = '█'.repeat(full) + '░'.repeat(BAR_CHARS - full)
    bar(`${cells} ${done}/${total} ${unit}  ${note}  ${left}`)
  }
  return { show, print, end: () => bar?.done() }
}

function timeLeft(done: number, total: number, tookMs: number): string {
  if (done === 0) return 'starting'
  const seconds = Math.ceil(((tookMs / done) * (total - done)) / 1000)
  const minutes = Math.floor(seconds / 60)
  return minutes === 0 ? `${seconds} s left` : `${minutes} min ${seconds % 60} s left`
}
