import type { BatchScanner } from './batch-scanner.ts'
import type { Clock } from './clock.ts'
import type { Disk } from './disk.ts'
import type { EventSink } from './events.ts'
import type { JwksEndpoint } from './jwks.ts'
import type { Network } from './network.ts'
import type { Random } from './random.ts'
import type { Store } from './store.ts'

/** A node's only access to the outside world. */
export interface NodePorts {
  readonly clock: Clock
  readonly network: Network
  /** The log directory that holds the metadata log. */
  readonly disk: Disk
  /**
   * Opens another log directory by its path in `log.dirs`; throws `DiskError` if it is unusable. A
   * node with one log directory never calls this.
   */
  readonly logDisk?: (path: string) => Disk
  readonly store: Store
  readonly random: Random
  readonly events: EventSink
  /** Opens the key set for signed OAUTHBEARER tokens; throws if the URL is unusable. */
  readonly jwks?: (url: string) => JwksEndpoint
  /** Without it, the node validates every batch as it arrives. */
  readonly scanner?: BatchScanner
}
