// The public types that describe a scenario. `validate.ts` checks the same structure at run time.
import type {
  Cluster,
  ConnectorSettings,
  Duration,
  LinkOptions,
  ProduceOptions,
  RecordsToProduce,
  RecordToProduce,
  StartClusterOptions,
  TopicsOption,
} from '../../fixture/index.ts'
import type { AcceptedCause, Figures } from './report.ts'
import type { HookCommand, Sink, Workload } from './external/external-types.ts'
import type { ScheduledFault } from './scenario-faults.ts'
import type { Cleanup, Hook } from './scenario-hooks.ts'

export type * from './external/external-types.ts'
export type * from './scenario-faults.ts'
export type * from './scenario-hooks.ts'

/**
 * A cluster, an application, the faults to inject and the expected outcome. `State` is the result of
 * `setup`.
 */
export interface Scenario<State = unknown> {
  /** Names the scenario in reports. @defaultValue the name of its file, or `scenario` */
  readonly name?: string
  /**
   * Options for `startCluster`.
   * @defaultValue three brokers, `min.insync.replicas=2`, automatic topics with three partitions
   */
  readonly cluster?: Omit<ClusterOptions, 'topics'>
  /** Topics to create. The input and output topics are created even if they are not listed. */
  readonly topics?: TopicsOption
  /**
   * The alias of `cluster`, which has the application's input and the faults.
   * @defaultValue `'primary'`
   */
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
   * becomes `run.state`. Reset any external state here. A command must exit with code 0.
   */
  readonly setup?: Hook<undefined, State | Promise<State>> | HookCommand
  /** The application under test. It may be omitted if there are connectors or links. */
  readonly app?:
    | readonly string[]
    | AppCommand
    | AppFunction<NoInfer<State>>
    | AppConnectors<NoInfer<State>>
  /** Delays the schedule until it resolves, for an application that takes a while to get going. */
  readonly ready?: Hook<NoInfer<State>>
  /** Records to feed to the application. A string is the topic for generated records. */
  readonly input?: string | Input
  /** Drives a service that has no input topic. It cannot be combined with `input`. */
  readonly workload?: Workload<NoInfer<State>>
  /**
   * Databases and APIs by environment variable, each as a URL or `host:port`. The application gets
   * the address of a TCP proxy in that variable, so that faults can affect its connections. Connectors
   * get it through a placeholder in their settings.
   */
  readonly dependencies?: Readonly<Record<string, string>>
  /** @internal Why the database of `--database` cannot be one of the `dependencies`. */
  readonly unproxiedDatabase?: string
  /** @internal The port to which the clients of that database connect by default. */
  readonly defaultDatabasePort?: number | undefined
  /**
   * First runs the application without faults, to learn the outputs of each input. This supports
   * filters, fan-out, routing and aggregates.
   * @defaultValue `false`, unless an expectation requires it
   */
  readonly baseline?: boolean
  /**
   * Declares what a run may leave untested and still pass: a class of faults, `commits` for an
   * application that stores its offsets outside Kafka, or `unmatched` for outputs without an input.
   */
  readonly allowUntested?: readonly (FaultClass | 'commits' | 'unmatched')[]
  /**
   * Causes whose violations are reported but do not fail the scenario, such as a defect of a client
   * library. Any other violation still fails it, and so does one without a fault.
   */
  readonly accept?: readonly AcceptedCause[]
  /**
   * Topics whose records are not checked, such as metrics. A `*` stands for any characters. Any other
   * record that the application writes must belong to an input.
   */
  readonly ignoreTopics?: readonly string[]
  /** The fault schedule, or a function that derives it from the seed, such as `productionFaults()`. */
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
  /**
   * How long the application may take to start, to stop or to make progress.
   * @defaultValue `'60s'`
   */
  readonly timeout?: Duration
}

export type FaultClass =
  | 'broker'
  | 'network'
  | 'error'
  | 'application'
  | 'input'
  | 'registry'
  | 'dependency'
  | 'maintenance'

/** The runner sets the other options of `startCluster`. */
export type ClusterOptions = Omit<StartClusterOptions, 'seed' | 'signal' | 'requestLog' | 'trace'>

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
  /** The working directory. @defaultValue the current directory */
  readonly cwd?: string | URL
  /**
   * More variables, whose values can have the placeholders of `--env`. `{bootstrap}` stands for the
   * bootstrap servers, `{broker}` for the first of them, `{registry}` for the registry's URL,
   * `{sink}` for that of the HTTP sink, `{instance}` for the instance's number and `{port}` for a
   * free port of its own. `{NAME.host}` and `{NAME.port}` stand for the proxy of a dependency.
   */
  readonly env?: Readonly<Record<string, string>>
  /**
   * How many copies run, from 1 to 10. An explicit 1 declares that the application must run alone.
   * Each has its number in `INSTANCE`.
   * @defaultValue 1, and `scale-out` tries a second
   */
  readonly instances?: number
}

/**
 * Connectors as the application: a source that `workload` feeds, sinks that `input` feeds, or both.
 * They run on two workers with short timeouts, unless `cluster.connect` says otherwise.
 * `connectorScenario` derives all of this from connector configs.
 */
export interface AppConnectors<State = unknown> {
  /**
   * In a value, `{NAME}`, `{NAME.host}` and `{NAME.port}` stand for the proxy of a dependency,
   * `{SINK_URL}` for the HTTP sink, `{bootstrap}` for the bootstrap servers, `{registry}` for the
   * registry's URL and `{first-id}` for the run's first ID.
   */
  readonly connectors: readonly ConnectorSettings[]
  /** Called in each run, after `setup`. A function that it returns is called once the workers have stopped. */
  readonly prepare?: Hook<State, Promise<Cleanup | void> | Cleanup | void>
  /** Sentences for the user, such as what the runs write outside Kafka. They precede the first run. */
  readonly notes?: readonly string[]
  /**
   * Declares that something in production restarts failed tasks, of all connectors or of the named
   * ones. The runner then does so too. By default, a task that stays failed is a violation.
   */
  readonly restartFailedTasks?: boolean | readonly string[]
  /** @internal The `ScratchPipeline` of `connectorScenario`. */
  readonly scratch?: object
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

export interface AppContext {
  readonly cluster: Cluster
  /** Aborted when the application should stop. */
  readonly signal: AbortSignal
  readonly seed: number
}

/** `keySchema` and `valueSchema` serialize the records as in `k.produce`. */
export interface Input extends ProduceOptions {
  /** The topic that the application consumes. */
  readonly topic: string
  /**
   * A list, which is spread over the faults, or a function that generates records for as long as
   * faults remain. By default, record N has the key `N`, the header `id: N` and the value `{"id":N}`.
   * With a baseline or a sink, the numbers are unique per run, and a list whose records all contain
   * `{id}` is repeated with those numbers in its place.
   */
  readonly records?: RecordsToProduce | ((index: number) => RecordToProduce)
  /** @internal Whether the CLI has made `records` from a sample, by guessing its ID. */
  readonly isSample?: boolean
  /** @internal Whether the function `records` gives IDs that no earlier run had. */
  readonly hasUniqueIds?: boolean
  /** @internal Whether some of `records` are invalid on purpose. */
  readonly hasInvalidRecords?: boolean
  /**
   * Records per second, from 1 to 10,000, or a tenth while the output lags by 0.4 s.
   * @defaultValue 50
   */
  readonly rate?: number
  /** Spreads generated records over this many keys. Their ID is then `json:id`. */
  readonly keys?: number
  /** Gives every tenth generated record a value that is not valid JSON or UTF-8. */
  readonly undecodable?: boolean
}

/** Must return the same schedule for the same seed. */
export type FaultGenerator<State = unknown> = (
  seed: number,
  scenario: Scenario,
) => readonly ScheduledFault<State>[]

/**
 * `at-least-once`: every input record has an output record. `exactly-once`: it has exactly one, and
 * there are no others. `ordered`: at least once, and the first copies of the records that went from
 * one input partition to one output partition are in input order. If keys repeat, only the order
 * within a key counts, and its records must stay in one partition unless they get other keys.
 * `final-value`: the last value of each output key is that
 * of the baseline.
 */
export type Guarantee = 'at-least-once' | 'exactly-once' | 'ordered' | 'final-value'

/** Where a record's ID is. A JSON path has the form `order.items.0.id`. */
export type RecordMatch = 'key' | 'value' | `header:${string}` | `json:${string}`

/** How the outputs are compared with the input. */
export interface Comparison {
  readonly guarantee: Guarantee
  /** The ID of a record, which must be unique in the input. Default `key`. */
  readonly match?: RecordMatch
  /**
   * The ID of an output record, if it is in another place. Default: `match`, or else any place if the
   * IDs are unique per run.
   */
  readonly outputMatch?: RecordMatch
  /** Topics in which a record counts in place of its usual outputs. */
  readonly deadLetters?: readonly string[]
  /** Also requires each output to have the value that it had in the baseline, or that of its input. */
  readonly values?: 'baseline' | 'input'
  /** JSON paths that value comparisons ignore, such as `meta.timestamp`. */
  readonly ignoreFields?: readonly string[]
}

/** Compares the committed records of an output topic with the input. */
export interface DeliveryExpectation extends Comparison {
  /** A topic, or `*` for all that the application writes to in the baseline. */
  readonly output: string
  /** The alias of the cluster that has `output`, if a link mirrors it there. */
  readonly cluster?: string
}

/** Compares what the application has stored outside Kafka with the input. */
export interface SinkExpectation<State = unknown> extends Comparison {
  readonly sink: Sink<State>
}

/**
 * Fails if `check` throws or returns false. A returned string appears in the report. A list, a number
 * or null is ambiguous, and makes the run inconclusive.
 */
export interface CustomExpectation<State = unknown> {
  readonly name: string
  readonly check: Hook<State>
}

export type Expectation<State = unknown> =
  | DeliveryExpectation
  | SinkExpectation<State>
  | CustomExpectation<State>
