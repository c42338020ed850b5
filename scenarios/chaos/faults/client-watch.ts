// Follows the application's connections from its start, for the faults that depend on its clients.
import type { Cluster, ObservedRequest, ObserverResult } from '../../../fixture/index.ts'
import type { Codec } from '../scenario.ts'
import { interpretOnce } from '../watch/observed-facts.ts'
import { CODECS } from './fault-kinds.ts'

/** `held` delays new fetches. `sealed` also drops the responses to earlier ones. */
export type FetchGate = 'open' | 'held' | 'sealed'

export class ClientWatch {
  /** The number of requests on each connection, by `connectionOf`. */
  readonly requests = new Map<string, number>()
  /** The codecs that the application has produced with, or has been shown to read. */
  readonly codecs = new Set<Codec>()
  /** The client and the timeout of the last Produce request. */
  producer: { readonly clientId: string | null; readonly timeoutMs: number } | null = null
  /** The connections whose fetch has had no response yet. */
  readonly #waiting = new Set<string>()
  #gate: FetchGate = 'open'
  #opened = Promise.withResolvers<void>()

  watch(cluster: Cluster, clientId: RegExp | undefined): void {
    cluster.observe({ clientId, onRequest: (request) => this.#note(request) })
    cluster.observe({
      api: ['Fetch', 'ShareFetch'],
      clientId,
      onRequest: (request) => this.#onFetch(request),
      onResponse: ({ request }) => {
        this.#waiting.delete(connectionOf(request))
        return this.#gate === 'sealed' ? 'drop' : undefined
      },
    })
  }

  /** Whether a fetch is waiting at a broker, and would return the next records. */
  get isFetching(): boolean {
    return this.#waiting.size > 0
  }

  setGate(gate: FetchGate): void {
    this.#gate = gate
    if (gate !== 'open') return

    // A fetch on a connection that has broken never gets a response.
    this.#waiting.clear()
    this.#opened.resolve()
    this.#opened = Promise.withResolvers()
  }

  #onFetch(request: ObservedRequest): ObserverResult {
    if (this.#gate !== 'open') return this.#opened.promise.then(() => this.#onFetch(request))
    return void this.#waiting.add(connectionOf(request))
  }

  #note(request: ObservedRequest): void {
    const { clientId } = request
    const connection = connectionOf(request)
    this.requests.set(connection, (this.requests.get(connection) ?? 0) + 1)

    for (const sent of interpretOnce(request).facts.filter((fact) => fact.kind === 'sent')) {
      this.producer = { clientId, timeoutMs: sent.timeoutMs }

      const codec = CODECS[sent.codec - 1]
      if (codec !== undefined) this.codecs.add(codec)
    }
  }
}

export function connectionOf({ broker, clientPort }: ObservedRequest): string {
  return `${broker} ${clientPort}`
}
