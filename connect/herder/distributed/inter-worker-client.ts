import type { Properties } from '../../api/plugin-types.ts'
import type { RequestSigner } from './request-signing.ts'

/**
 * Sends internal REST requests to the leader. Methods reject with `RequestError` if the leader
 * returns an error or is unreachable. A null `signer` leaves the request unsigned.
 */
export interface InterWorkerClient {
  /** Receives the worker's settings once they are resolved and trimmed, before any request. */
  configure?(worker: Properties): void
  /** Cancels the pending requests. */
  close?(): void
  /** `POST /connectors/{name}/tasks` */
  putTaskConfigs(
    leaderUrl: string,
    name: string,
    configs: readonly Properties[],
    signer: RequestSigner | null,
  ): Promise<void>
  /** `PUT /connectors/{name}/fence` */
  fenceZombies(leaderUrl: string, name: string, signer: RequestSigner | null): Promise<void>
}
