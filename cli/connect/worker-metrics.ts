import type { Command } from 'commander'
import type { Metric } from '../../connect/index.ts'
import type { ControlServer } from '../../fixture/index.ts'
import { allowedHostOption, parseHost, parsePort } from '../http-flags.ts'
import { toMetricsOptions, type MetricsFlags } from '../metrics-flags.ts'

export function addMetricsOptions(command: Command): Command {
  return command
    .option('--metrics-port <port>', 'serve Prometheus metrics; 0 picks a free port', parsePort)
    .option(
      '--metrics-host <address>',
      'bind address for the metrics; default: 127.0.0.1',
      parseHost,
    )
    .addOption(allowedHostOption())
}

/**
 * A worker's optional metrics server. It listens before the worker starts, so that a port in use
 * fails the command before it joins a group or runs a connector.
 */
export class WorkerMetricsServer {
  #server: ControlServer | null = null
  #worker: { metrics(): readonly Metric[] } | null = null

  /** Does nothing without `--metrics-port`. Throws `KafketteError` if it cannot listen. */
  async listen(flags: MetricsFlags): Promise<void> {
    const http = toMetricsOptions(flags)
    if (http === null) return
    const { lazy } = await import('../../fixture/internal.ts')
    const { serveMetrics } = await lazy.metricsServer()
    const { addConnectSeries } = await lazy.connectSeries()
    this.#server = await serveMetrics(http, (scrape) => {
      addConnectSeries(scrape, this.#worker?.metrics() ?? [])
    })
  }

  /** Until this call, a scrape returns no series. */
  attach(worker: { metrics(): readonly Metric[] }): void {
    this.#worker = worker
  }

  /** The server's part of the ready line; empty if there is no server. */
  get readyText(): string {
    return this.#server === null ? '' : `metrics at ${this.#server.url}  `
  }

  async close(): Promise<void> {
    await this.#server?.close()
  }
}
