import type { WorkerConfig } from '../config/worker-config.ts'
import type { WorkerEventListener } from '../common/worker-event.ts'
import type { Herder } from './herder.ts'
import type { Redactor } from '../../src/base/redaction.ts'

/**
 * The worker's view of its REST server. The server listens before the herder exists, because the
 * herder needs the advertised address. Every path returns 404 until `serve` is called.
 */
export interface RestApi {
  /** Emits an event per response. Rejects with `ConfigError` or `ConnectError`. */
  listen(
    worker: WorkerConfig,
    emit?: WorkerEventListener,
    redactor?: Redactor,
  ): Promise<RestAddress>
  serve(herder: Herder): void
  close(): Promise<void>
}

export interface RestAddress {
  /** The URL that other workers use, such as `http://10.0.0.1:8083/`. */
  readonly advertisedUrl: string
  /** The advertised `host:port`, which identifies the worker in statuses. */
  readonly workerId: string
}
