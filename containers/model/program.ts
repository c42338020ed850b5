// The programs that an init script can call, apart from the shell's own.
import type { Network } from '../../src/ports/network.ts'

export interface ProgramAddress {
  readonly host: string
  readonly port: number
}

/** The client configs, with `bootstrap.servers`, and the network of a cluster's super user. */
export interface SuperUser {
  readonly properties: Readonly<Record<string, string>>
  readonly network: Network
}

/** Adapts a request to a worker that runs on this machine. Throws `ConfigError` to deny it. */
export type TranslateBody = (method: string, body: Buffer) => Buffer

/** The target that an address resolves to inside a service's container. */
export type Destination =
  /** A server that this command started. `address` is the only kind that a program may connect to. */
  | { readonly kind: 'broker' | 'registry'; readonly address: ProgramAddress }
  | {
      readonly kind: 'connect'
      readonly address: ProgramAddress
      readonly translate: TranslateBody
    }
  /** A cluster's ZooKeeper, or Redpanda's admin API or HTTP Proxy. They need no Kafka credentials. */
  | {
      readonly kind: 'zookeeper' | 'redpanda-admin' | 'redpanda-proxy'
      readonly superUser: SuperUser
      /** Replaces `super.users`, and restarts the nodes. */
      readonly setSuperUsers: (names: readonly string[]) => Promise<void>
    }
  /** A service of the project that this command does not run, such as a database. */
  | { readonly kind: 'skipped'; readonly service: string }
  /** Docker would refuse the connection too, as for the wrong port of a broker. */
  | { readonly kind: 'closed' }
  /** A host outside the project. */
  | { readonly kind: 'external' }

/** One call of a program. It has no other access to files, variables or the network. */
export interface ProgramCall {
  readonly args: readonly string[]
  /** The service's image, which determines the options of Kafka's tools and the kind of wget. */
  readonly image: string | null
  readonly env: Readonly<Record<string, string>>
  readonly stdin: Buffer
  /** Whether the output reaches a reader while the program runs, so that it need not end. */
  readonly isLive?: boolean
  /** Whether a closed port may open later. Otherwise `resolve` has already started what it can. */
  readonly serversMayStart?: boolean
  readonly stdout: (data: string | Buffer) => void
  readonly stderr: (text: string) => void
  /** The script's files. A relative path starts at its working directory. Errors have a `code`. */
  readonly readFile: (path: string) => Buffer
  readonly writeFile: (path: string, data: Buffer) => Promise<void>
  /** A client that `retries` also waits for a server that its container has yet to launch. */
  readonly resolve: (
    address: ProgramAddress,
    options?: { readonly retries: boolean },
  ) => Destination
  /** For a program that would read the data of the container's own broker. Null unless that is running. */
  readonly ownSuperUser?: () => SuperUser | null
  /** Waits as the script's `sleep` does. */
  readonly sleep: (delayMs: number) => Promise<void>
  /** Runs a command in the script's shell, with this call's output. Returns its exit code. */
  readonly exec: (words: readonly string[]) => Promise<number>
  /** Continues as for a program that the shell lacks. Throws `UnsupportedCall` if the script uses the result. */
  readonly skip: (problem: string) => number
  /** Tells the user that the call's effect differs from the real program's. The script sees nothing. */
  readonly warn: (message: string) => void
  /** Aborts when the script has reached a limit, or the project stops. */
  readonly signal: AbortSignal
}

export type ClusterChange =
  | 'topics'
  | 'configs'
  | 'acls'
  | 'users'
  | 'records'
  | 'schemas'
  | 'connectors'

export interface ProgramResult {
  readonly exitCode: number
  /** The change that the call made or, with a nonzero exit code, attempted. */
  readonly change?: ClusterChange
  /** Why the change failed although the exit code is 0, as for curl without --fail. */
  readonly failure?: string
}

export type ContainerProgram = (call: ProgramCall) => Promise<ProgramResult>

/** The real program's result is unknown, so the script must not continue with a guess. */
export class UnsupportedCall extends Error {
  /** Whether the call would have changed ACLs, users or security settings. */
  concernsSecurity = false
}
