import type { SimConnection } from './sim-connection.ts'
import type { SimPipe } from './sim-pipe.ts'
import type { SimRandom } from './sim-random.ts'

/** Both ends and both directions of a simulated connection. */
export class SimChannel {
  readonly toServer: SimPipe
  readonly toClient: SimPipe
  readonly client: SimConnection
  /** Null until the connection is accepted. */
  server: SimConnection | null = null

  constructor(toServer: SimPipe, toClient: SimPipe, client: SimConnection) {
    this.toServer = toServer
    this.toClient = toClient
    this.client = client
  }

  get pipes(): readonly SimPipe[] {
    return [this.toServer, this.toClient]
  }

  /**
   * Whether both ends are closed, or a closed client's connection attempt is no longer in flight.
   */
  get isFinished(): boolean {
    if (!this.client.isClosed) return false
    return this.server === null ? this.toServer.isEmpty : this.server.isClosed
  }

  get ends(): readonly SimConnection[] {
    return this.server === null ? [this.client] : [this.client, this.server]
  }

  receiverOf(pipe: SimPipe): SimConnection | null {
    return pipe === this.toServer ? this.server : this.client
  }

  isBetween(a: string, b: string): boolean {
    const { local, remote } = this.client
    return (local.host === a && remote.host === b) || (local.host === b && remote.host === a)
  }

  /** Resets both ends. With `random`, a prefix of the in-flight data may still arrive. */
  reset(random: SimRandom | null): void {
    for (const pipe of this.pipes) pipe.reset(random)
  }
}
