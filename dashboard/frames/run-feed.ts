import type { EventLine } from './describe-event.ts'
import { EventFeed } from './event-feed.ts'
import { FAULT_INJECTED } from '../model/recording.ts'

/** The feed of a run that reports its own faults. */
export class RunFeed extends EventFeed {
  /** The version of the latest notable item. */
  notableVersion = 0

  override note(atMs: number, kind: string, line: EventLine): void {
    super.note(atMs, kind, line)
    if (line[0] !== 'info') this.notableVersion = this.version
  }

  noteFault(atMs: number, text: string): void {
    this.note(atMs, FAULT_INJECTED, ['problem', text])
  }

  /** Reports any other action of the run, such as the end of a fault. */
  noteAction(atMs: number, text: string): void {
    this.note(atMs, 'run', ['notice', text])
  }
}
