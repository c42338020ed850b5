import { messageOf, parseFragment } from '../../../dashboard/app/index.ts'
import type { PagePlayer, PlayedRun } from './player.ts'
import {
  DEFAULT_SEED,
  formatRunRequest,
  namesRun,
  parseRunRequest,
  WELCOME,
  type RunRequest,
} from './run-request.ts'

/** Browsers limit how often a page may replace its URL, and list each URL among the visited pages. */
const PAUSED_INTERVAL_MS = 350
const PLAYING_INTERVAL_MS = 5000

export const SANDBOX_LINK: string = linkToRun({ setup: { kind: 'sandbox' }, seed: DEFAULT_SEED })

/** The history entries of one run differ only in their view, and share this state. */
interface EntryState {
  readonly visit: string
}

/** The fragment that begins a run in the flow view. */
export function linkToRun(request: RunRequest): string {
  return formatFragment('flow', formatRunRequest(request))
}

/**
 * Synchronizes the URL fragment with the player. Each run and each view that the viewer selects has
 * one history entry. Going back to another view of the same run does not restart the run.
 */
export class AddressBar {
  readonly #player: PagePlayer
  readonly #onRefusal: (message: string | null) => void
  #visit: string | null = null
  #loading = 0
  #written: { readonly run: PlayedRun | null; readonly atMs: number } = {
    run: null,
    atMs: -Infinity,
  }
  #timer: number | undefined

  /** `onRefusal` receives the reason why a URL was rejected, and null when a run has begun. */
  constructor(player: PagePlayer, onRefusal: (message: string | null) => void) {
    this.#player = player
    this.#onRefusal = onRefusal
  }

  /** Begins the run that the URL names, or else `fallback`, and follows the URL from then on. */
  async follow(fallback: RunRequest): Promise<void> {
    const navigate = async (query: URLSearchParams): Promise<void> => {
      await this.#navigate(query)
      if (this.#player.state.run === null && this.#loading === 0) await this.#load(fallback)
      this.#write()
    }
    this.#player.subscribe(() => this.#writeSoon())
    // Unlike `hashchange`, this event also fires for a link to the current URL.
    addEventListener('popstate', () => void navigate(parseFragment(location.hash).query))
    // The viewer may be about to copy the URL.
    addEventListener('blur', () => this.#write())
    const { query } = parseFragment(location.hash)
    const search = new URLSearchParams(location.search)
    await navigate(namesRun(search) && !namesRun(query) ? search : query)
  }

  /** Begins a run in a new history entry. Rejects, and changes nothing, if the worker rejects it. */
  async begin(request: RunRequest): Promise<void> {
    this.#write()
    await this.#load(request, () => history.pushState(null, '', location.href))
    this.#onRefusal(null)
    this.#write()
  }

  /** The URL of the current view and playhead. */
  url(): string {
    this.#write()
    return location.href
  }

  async #navigate(query: URLSearchParams): Promise<void> {
    const visit = (history.state as EntryState | null)?.visit
    if (visit === this.#visit) return
    try {
      // Among the entries that were visited before, only the first screen names no run.
      const request = parseRunRequest(query) ?? (visit === undefined ? null : WELCOME)
      if (request === null) return
      this.#onRefusal(null)
      await this.#load(request, undefined, visit)
    } catch (error) {
      this.#onRefusal(messageOf(error))
    }
  }

  async #load(request: RunRequest, onAccepted?: () => void, visit?: string): Promise<void> {
    this.#loading += 1
    try {
      if (!(await this.#player.load(request))) return
      this.#visit = visit ?? String(performance.timeOrigin + performance.now())
      onAccepted?.()
    } finally {
      this.#loading -= 1
    }
  }

  #writeSoon(): void {
    const { run, mode } = this.#player.state
    if (run === this.#written.run) return
    const isMoving = mode !== 'paused' || run?.phase === 'seeking'
    const isUrgent = !isMoving || run?.link !== this.#written.run?.link
    const intervalMs = isUrgent ? PAUSED_INTERVAL_MS : PLAYING_INTERVAL_MS
    const waitMs = this.#written.atMs + intervalMs - performance.now()
    if (waitMs <= 0) this.#write()
    else if (isUrgent) this.#timer ??= setTimeout(() => this.#write(), waitMs)
  }

  #write(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    const { run } = this.#player.state
    if (run === null || this.#visit === null || this.#loading > 0) return
    this.#written = { run, atMs: performance.now() }

    const state: EntryState = { visit: this.#visit }
    // A bookmark or a reload of the first screen must not open a paused run.
    if (run.setup.kind === 'welcome') {
      history.replaceState(state, '', location.href.split('#')[0])
      // `replaceState` fires no event, and the page may be showing the view of a rejected link.
      dispatchEvent(new Event('hashchange'))
      return
    }

    const { view, query } = parseFragment(location.hash)
    const id = query.get('id')
    const request = { link: run.link, atMs: run.targetMs ?? run.atMs }
    const fragment = formatFragment(/^[a-z]{1,20}$/.test(view) ? view : 'flow', {
      ...(id !== null && { id }),
      ...formatRunRequest(request),
    })
    history.replaceState(state, '', new URL(fragment, location.href))
  }
}

function formatFragment(view: string, parameters: Record<string, string>): string {
  return `#${view}?${new URLSearchParams(parameters).toString().replace(/^sandbox=/, 'sandbox')}`
}
