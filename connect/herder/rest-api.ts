import type { WorkerConfig } from '../config/worker-config.ts'
import type { Tell } from '../common/worker-event.ts'
import type { Herder } from './herder.ts'

/**
 * The REST server of a worker, as the worker sees it. It listens before there is a herder, because the herder has to
 * know its own address; until `serve` every path is unknown.
 */
export interface RestApi {
  /** Each answered request is told. Rejects with `ConfigError` or `ConnectError`, such as for a port that is taken. */
  listen(worker: WorkerConfig, tell?: Tell): Promise<RestAddress>
  serve(herder: Herder): void
  close(): Promise<void>
}

export interface RestAddress {
  /** What other workers are told, such as `http://10.0.0.1:8083/`. */
  readonly advertisedUrl: string
  /** `host:port` of it: the worker's id in statuses. */
  readonly workerId: string
}
