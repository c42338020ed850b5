// The public types that describe a scenario. `validate.ts` checks the same structure at run time.
import type {
  Broker,
  Cluster,
  ClusterLink,
  ConnectorSettings,
  Duration,
  EventKind,
  FaultOptions,
  LinkOptions,
  RecordedEvent,
  RecordsToProduce,
  RecordToProduce,
  StartClusterOptions,
  TopicsOption,
} from '../fixture/index.ts'
import type { FaultReport, Figures } from './report.ts'

/**
 * A cluster, an application, the faults to inject and the expected outcome. `State` is the result of
 * `setup`.
 */
export interface Scenario<State = unknown> {
  /** Names the scenario in reports. Default: the name of its file, or `scenario`. */
  readonly name?: string
  /**
   * Options for `startCluster`. The default is three brokers with `min.insync.replicas=2` that
   * create topics automatically, with three partitions each.
   */
  readonly cluster?: Omit<ClusterOptions, 'topics'>
  /** Topics to create. The input and output topics are created even if they are not listed. */
  readonly topics?: TopicsOption
  /** The alias of `cluster`, which has the application's input and the faults. Default `primary`. */
  readonly alias?: string
  /** Further clusters by alias. They have the same defaults as `cluster`. */
  readonly clusters?: Readonly<Record<string, ClusterOptions>>
  /**
   * Runs MirrorMaker 2 between the clusters, with the options of `linkClusters`. With two clusters,
   * `{}` mirrors `cluster` to the other one.
   */
  readonly links?: readonly LinkOptions[]
  /** Connectors to run before the application starts, on one worker unless `cluster` has more. */
  readonly connectors?: readonly ConnectorSettings[]
  /**
   * Called in each run before the links, the connectors and the application start. Its result
   * becomes `run.state`.
   */
  readonly setup?: Hook<undefined, State | Promise<State>>
  /** The application under test. It may be omitted if there are connectors or links. */
  readonly app?: readonly string[] | AppCommand | AppFunction<NoInfer<State>>
  /** Delays the schedule until it resolves, for an application that takes a while to get going. */
  readonly ready?: Hook<NoInfer<State>>
  /** Records to feed to the application. A string is the topic for generated records. */
  readonly input?: string | Input
  /** The fault schedule, or a function that derives it from the seed, such as `randomFaults()`. */
  readonly faults: readonly ScheduledFault<NoInfer<State>>[] | FaultGenerator<NoInfer<State>>
  /** Delays the custom checks until it resolves. If it throws, the verdict is `error`, not `fail`. */
  readonly settle?: Hook<NoInfer<State>>
  /** At least one expectation. They are checked after the last fault has ended. */
  readonly expect: Expectation<NoInfer<State>> | readonly Expectation<NoInfer<State>>[]
  /** Returns measurements for the report. It is called after the checks. */
  readonly figures?: Hook<NoInfer<State>, Figures | Promise<Figures>>
  /** Called after the application has stopped, whatever the verdict, unless `setup` has failed. */
  readonly teardown?: Hook<NoInfer<State>>
  /** Variants with a deliberate defect, which show that the expectations can fail. */
  readonly negativeControls?: readonly NegativeControl<NoInfer<State>>[]
  /** How long the application may take to start, to stop or to make progress. Default 60 s. */
  readonly timeout?: Duration
}

/** The runner sets the other options of `startCluster`. */
export type ClusterOptions = Omit<StartClusterOptions, 'seed' | 'signal' | 'requestLog'>

/** A function of the scenario. */
export type Hook<State = unknown, Result = unknown, Subject = Cluster> = {
  // As a method, it lets a scenario with any state be assigned to the plain type `Scenario`.
  call(subject: Subject, run: RunContext<State>): Result
}['call']

/** The current run, which every function of a scenario gets as its second argument. */
export interface RunContext<State = unknown> {
  readonly seed: number
  /** The result of `setup`. */
  readonly state: State
  /** The faults of this run, with the times at which they have fired and ended so far. */
  readonly faults: readonly FaultReport[]
  /** Returns the cluster with this alias. Throws `ConfigError` if there is none. */
  readonly cluster: (alias: string) => Cluster
  /** Returns an entry of `links`, by default the first. Throws `ConfigError` during `setup`. */
  readonly link: (index?: number) => ClusterLink
  /** Resolves a selector such as `leaderOf('orders', 0)`; undefined if no broker matches now. */
  readonly findBroker: (target: string | number) => Promise<Broker | undefined>
  /** Milliseconds since the run began, as in its report. */
  readonly nowMs: () => number
  /** Adds a line to the run's timeline. */
  readonly log: (text: string) => void
  /** Calls the listener with each later event of the scenario's `cluster`. */
  readonly onEvent: (listener: (event: RecordedEvent) => void) => void
}

export interface NegativeControl<State = unknown> {
  readonly name: string
  /** One sentence about the defect and its consequence. */
  readonly description?: string
  /** Replaces these fields of the scenario. */
  readonly change: Partial<Omit<Scenario<State>, 'name' | 'negativeControls'>>
  /** Names of custom checks, or kinds of violation such as `lost`. At least one must fail or occur. */
  readonly mustFail: readonly string[]
}

/** A child process. It gets the cluster's `env`, and is restarted if it exits during the faults. */
export interface AppCommand {
  /** The program and its arguments. No shell is involved. */
  readonly command: readonly string[]
  /** Default: the current directory. */
  readonly cwd?: string | URL
  readonly env?: Readonly<Record<string, string>>
}

/**
 * An application in this process. It either runs until `signal` is aborted, or returns a function
 * that stops it. Faults cannot kill or pause it.
 */
export type AppFunction<State = unknown> = Hook<
  State,
  Promise<Cleanup | void> | Cleanup | void,
  AppContext
>

export type Cleanup = () => unknown

export interface AppContext {
  readonly cluster: Cluster
  /** Aborted when the application should stop. */
  readonly signal: AbortSignal
  readonly seed: number
}

export interface Input {
  readonly topic: string
  /**
   * A list, which is spread over the faults, or a function that generates records for as long as
   * faults remain. By default, record N has the key `N`, the header `id: N` and the value `{"id":N}`.
   */
  readonly records?: RecordsToProduce | ((index: number) => RecordToProduce)
  /** Records per second, from 1 to 10,000, or a tenth while the output lags by 1 s. Default 50. */
  readonly rate?: number
}

export type RequestName = FaultOptions['api']

/**
 * When a fault fires and how long it lasts. A fault is armed at `at`, or else when the previous
 * fault has ended. It then fires at once, or waits for one of `before`, `after` and `event`.
 */
export interface FaultTiming {
  /** Counted from the moment at which the application is running. */
  readonly at?: Duration
  /** Fires when such a request arrives, before the broker processes it. */
  readonly before?: RequestName | readonly RequestName[]
  /** Fires when such a request has succeeded, before the application receives the response. */
  readonly after?: RequestName | readonly RequestName[]
  /** Fires when a broker emits this event. */
  readonly event?: EventKind
  /** Counts only the requests or events that name this topic. */
  readonly topic?: string
  /** Fires at the n-th request or event since the fault was armed. Default 1. */
  readonly nth?: number
  /** How long to wait for the request or event. Default 10 s. */
  readonly timeout?: Duration
  /** How long the fault lasts. The default depends on the fault. */
  readonly for?: Duration
  /** Allows the fault not to fire. Default false: the run then ends with an error. */
  readonly optional?: boolean
}

/**
 * Kills a broker or the application, stops it gracefully, or pauses it, and then brings it back.
 * By default a broker stays away until its leaderships have moved.
 */
export interface ProcessFault extends FaultTiming {
  readonly fault: 'kill' | 'stop' | 'pause'
  /**
   * `app`, a broker ID, or a selector such as `leaderOf('orders', 0)` or `CONTROLLER`. Default: the
   * broker that received the triggering request.
   */
  readonly target?: string | number
  /** For killing a broker: blocks its replication for 300 ms first, so its last writes are lost. */
  readonly unreplicated?: boolean
  /** For pausing the application: removes it from its groups, as a session timeout would. */
  readonly evict?: boolean
}

/** Partitions the network between a broker and its peers. The default duration is 2 s. */
export interface NetworkFault extends FaultTiming {
  readonly fault: 'cut'
  /** A broker ID or a selector. Default: the broker that received the triggering request. */
  readonly target?: string | number
  /** Default `all`. */
  readonly peers?: 'all' | 'clients' | 'brokers'
}

/**
 * Breaks a broker's disk or clock, under the names and with the `params` that plans use. A disk fault
 * fires when it first affects an operation. The default duration is 1 s. Afterwards, a broker whose
 * disk has failed is restarted.
 */
export type MachineFault = FaultTiming & {
  /** A broker ID or a selector. Default: the broker that received the triggering request. */
  readonly target?: string | number
} & (
    | { readonly fault: 'disk-full' | 'failing-read' | 'failing-write' | 'failing-sync' }
    | { readonly fault: 'disk-delay'; readonly params?: { readonly stallMs?: number } }
    | { readonly fault: 'log-dir-failure'; readonly params?: { readonly index?: number } }
    | {
        readonly fault: 'corrupt'
        readonly params: { readonly topic: string; readonly partition?: number }
      }
    | { readonly fault: 'clock-skew'; readonly params: { readonly ms: number } }
  )

/**
 * Affects the triggering request. `lost-request` (with `before`) and `lost-response` (with `after`)
 * close its connection. `delay` holds it, for 1 s by default, while the schedule continues; the
 * request is lost if the application is killed in that time.
 */
export interface RequestFault extends FaultTiming {
  readonly fault: 'lost-request' | 'lost-response' | 'delay'
}

/**
 * `rebalance` removes the application's members from their groups. `aborted-input` writes the next
 * input record in a transaction that is aborted, before it writes that record normally.
 */
export interface WorkloadFault extends Omit<FaultTiming, 'for'> {
  readonly fault: 'rebalance' | 'aborted-input'
}

/** Runs your own code. If it returns a function, that is called after `for` (default 1 s). */
export interface CustomFault<State = unknown> extends FaultTiming {
  readonly fault: Hook<State, Promise<Cleanup | void> | Cleanup | void>
  /** Describes the fault in reports. */
  readonly name: string
}

export type ScheduledFault<State = unknown> =
  | ProcessFault
  | NetworkFault
  | MachineFault
  | RequestFault
  | WorkloadFault
  | CustomFault<State>

/** Must return the same schedule for the same seed. */
export type FaultGenerator<State = unknown> = (
  seed: number,
  scenario: Scenario,
) => readonly ScheduledFault<State>[]

/**
 * `at-least-once`: every input record has an output record. `exactly-once`: it has exactly one, and
 * there are no others. `ordered`: at least once, and the first copies of the records that went from
 * one input partition to one output partition are in input order.
 */
export type Guarantee = 'at-least-once' | 'exactly-once' | 'ordered'

/** Where a record's ID is. A JSON path has the form `order.items.0.id`. */
export type RecordMatch = 'key' | 'value' | `header:${string}` | `json:${string}`

/** Compares the committed records of an output topic with the input. */
export interface DeliveryExpectation {
  readonly output: string
  /** The alias of the cluster that has `output`, if a link mirrors it there. */
  readonly cluster?: string
  readonly guarantee: Guarantee
  /** The ID of a record, which must be unique in the input. Default `key`. */
  readonly match?: RecordMatch
  /** The ID of an output record, if it is in another place. Default: `match`. */
  readonly outputMatch?: RecordMatch
}

/** Fails if `check` throws or returns false. A returned string appears in the report. */
export interface CustomExpectation<State = unknown> {
  readonly name: string
  readonly check: Hook<State>
}

export type Expectation<State = unknown> = DeliveryExpectation | CustomExpectation<State>
