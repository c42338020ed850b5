import type { EventLine } from './describe-event.ts'
import { shorten } from '../../src/base/shorten.ts'
import { FEED_LENGTH, type FeedItem } from '../model/feed-item.ts'

/** Within one window, this many events of a kind get their own item. The rest are only counted. */
const ITEMS_PER_WINDOW = 6
const WINDOW_MS = 1000

interface Entry {
  readonly item: FeedItem
  /** The number of events that a summary stands for; 0 for any other item. */
  omitted: number
  version: number
}

interface Window {
  readonly startMs: number
  count: number
  summary: Entry | null
}

/** The latest events as text. Its size and its cost per event are bounded at any event rate. */
export class EventFeed {
  readonly #length: number
  readonly #itemsPerWindow: number
  readonly #entries: Entry[] = []
  readonly #windows = new Map<string, Window>()
  #version = 0

  constructor(length: number = FEED_LENGTH, itemsPerWindow: number = ITEMS_PER_WINDOW) {
    this.#length = length
    this.#itemsPerWindow = itemsPerWindow
  }

  /** Increases with every change. */
  get version(): number {
    return this.#version
  }

  /** `describe` is called only if the event gets its own item. */
  add(atMs: number, kind: string, describe: () => EventLine): void {
    let window = this.#windows.get(kind)
    if (window === undefined || atMs - window.startMs >= WINDOW_MS) {
      window = { startMs: atMs, count: 0, summary: null }
      this.#windows.set(kind, window)
    }
    window.count += 1
    if (window.count <= this.#itemsPerWindow) return this.note(atMs, kind, describe())
    window.summary ??= this.#append(atMs, kind, ['info', ''])
    window.summary.omitted += 1
    this.#version += 1
    window.summary.version = this.#version
  }

  /** Adds an item regardless of the rate. */
  note(atMs: number, kind: string, line: EventLine): void {
    this.#append(atMs, kind, line)
  }

  /** The items that were added or changed after `version`, oldest first. */
  since(version: number): readonly FeedItem[] {
    return this.#entries
      .filter((entry) => entry.version > version)
      .map(({ item, omitted }) =>
        omitted === 0
          ? item
          : { ...item, text: `${omitted} more ${item.kind} event${omitted === 1 ? '' : 's'}` },
      )
  }

  #append(atMs: number, kind: string, [level, text]: EventLine): Entry {
    this.#version += 1
    const item = {
      id: this.#version,
      atMs: Math.round(atMs),
      level,
      kind,
      text: shorten(abbreviateIds(text)),
    }
    const entry = { item, omitted: 0, version: this.#version }
    if (this.#entries.push(entry) > this.#length) this.#entries.shift()
    return entry
  }
}

/** Keeps the first group of the UUID in each member ID. */
function abbreviateIds(text: string): string {
  return text.replaceAll(/(-[\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}(?= |" )/g, '$1…')
}
