import type { Properties } from '../../api/plugin-types.ts'
import type { RequestSigner } from './request-signing.ts'

/**
 * A worker's own requests to the leader of its group, over REST. Reject with `RequestError` as the leader answers, with
 * `ConnectError` when it cannot be reached. `signer` null: the group's protocol does not ask for signatures.
 */
export interface InterWorkerClient {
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
