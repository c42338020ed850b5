import type { RunFeed } from '../../observer/run-feed.ts'
import { colors } from '../../src/real/colors.ts'

export interface TimelineEntry {
  /** Milliseconds since the scenario began. */
  readonly atMs: number
  readonly text: string
}

interface Printer {
  print(line: string): void
}

/** Records the timeline of a scenario and prints each line as it happens. */
export class LiveTimeline {
  readonly lines: TimelineEntry[] = []
  /** Also receives the lines, if the run is recorded. */
  feed: RunFeed | null = null
  readonly #startedMs = performance.now()
  readonly #isSilent: boolean
  #bar: Printer | null = null

  constructor(options: { readonly isSilent: boolean }) {
    this.#isSilent = options.isSilent
  }

  /** Prints lines above this progress bar. Pass null when the bar is finished. */
  through(bar: Printer | null): void {
    this.#bar = bar
  }

  nowMs(): number {
    return performance.now() - this.#startedMs
  }

  log(text: string, kind: 'action' | 'fault' = 'action'): void {
    const line = { atMs: Math.round(this.nowMs()), text }
    this.lines.push(line)
    if (kind === 'fault') this.feed?.noteFault(line.atMs, text)
    else this.feed?.noteAction(line.atMs, text)
    this.#print(`${colors.dim(`${seconds(line.atMs)} s`)}  ${text}\n`)
  }

  #print(text: string): void {
    if (this.#isSilent) return
    if (this.#bar !== null && process.stdout.isTTY) this.#bar.print(text.trimEnd())
    else process.stdout.write(text)
  }
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(2).padStart(6)
}
