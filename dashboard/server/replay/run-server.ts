import { randomUUID } from 'node:crypto'
import type { ControlServer } from '../../../fixture/base/control-server.ts'
import type { HttpOptions } from '../../../src/base/http-options.ts'
import { serveDashboard, type DashboardContent } from '../dashboard-server.ts'
import { NO_RUN } from '../../model/page-data.ts'

/** Starts a server on `http` whose content has passed through `extend`. */
type StartServer = (
  http: HttpOptions,
  extend: (content: DashboardContent) => DashboardContent,
) => Promise<ControlServer>

/**
 * Shows a series of runs at one URL. Each run has its own server, which takes over the port of the
 * previous one. An open page polls the ID of the run, and reloads when the ID changes.
 */
export class RunServer {
  readonly #viewer = Promise.withResolvers<void>()
  #http: HttpOptions
  #server: ControlServer | null = null

  constructor(http: HttpOptions) {
    this.#http = http
  }

  /** Empty until the first page is served. */
  get url(): string {
    return this.#server?.url ?? ''
  }

  /** Resolves when a browser has opened the page. */
  get viewed(): Promise<void> {
    return this.#viewer.promise
  }

  /** Keeps the URL reachable while there is no run to show. */
  idle(): Promise<void> {
    return this.show({ page: { title: 'Scenario', features: null }, source: null }, NO_RUN)
  }

  show(content: DashboardContent, runId?: string): Promise<void> {
    return this.replace((http, extend) => serveDashboard(extend(content), http), runId)
  }

  async replace(start: StartServer, runId: string = randomUUID()): Promise<void> {
    await this.close()
    this.#server = await start(this.#http, ({ page, source, addRoutes }) => ({
      page: { ...page, runId },
      source,
      addRoutes: (app) => {
        addRoutes?.(app)
        app.get('/api/run', () => {
          this.#viewer.resolve()
          return { runId }
        })
      },
    }))
    this.#http = { ...this.#http, port: this.#server.port }
  }

  async close(): Promise<void> {
    await this.#server?.close()
  }
}
