import type { Frame, NodeState, FramePartition } from '../../../dashboard/model/index.ts'
import type { MessageEndpoint } from '../../../failures/history/traffic.ts'
import type { ClientPorts } from '../../../src/client/index.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { EventFields, EventKind } from '../../../src/ports/events.ts'
import type { ApiName } from '../../../src/wire/request.ts'
import type { LessonCounter } from './lesson-counter.ts'
import type { Configs } from './settings.ts'

/** The process that runs a lesson's own reads and admin requests. The picture omits it. */
export const HARNESS = 'harness'

/** The broker configs that the lessons rely on or quote. Every host applies them. */
export const LESSON_PROPERTIES: Configs = {
  // Each partition of an internal topic adds its elections and ISR changes to the event feed.
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  // Long enough to produce to stalled followers on a busy machine, and short enough to wait for.
  'replica.lag.time.max.ms': '6000',
  'log.retention.check.interval.ms': '1000',
  'log.initial.task.delay.ms': '1000',
  'unclean.leader.election.interval.ms': '2000',
  'group.consumer.min.heartbeat.interval.ms': '1000',
  'group.consumer.heartbeat.interval.ms': '1000',
  'group.consumer.min.session.timeout.ms': '6000',
  'group.consumer.session.timeout.ms': '6000',
  'group.share.min.heartbeat.interval.ms': '1000',
  'group.share.heartbeat.interval.ms': '1000',
  'group.share.min.session.timeout.ms': '6000',
  'group.share.session.timeout.ms': '6000',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.record.lock.duration.ms': '6000',
}

/** A broker, a controller, or a node with both roles. */
export type LessonNode = Pick<
  NodeState,
  'id' | 'process' | 'isBroker' | 'isActiveController' | 'quorum'
>

/** The part of a frame that lessons read. */
export interface LessonClusterState {
  readonly nodes: readonly LessonNode[]
  readonly partitions: readonly Pick<
    FramePartition,
    'topic' | 'partition' | 'leader' | 'leaderEpoch' | 'isr' | 'replicas'
  >[]
}

/** An event of a broker or controller. See docs/reference/events.md. */
export interface LessonEvent<Kind extends EventKind = EventKind> {
  /** The ID of the node that emitted it. */
  readonly node: number
  readonly fields: Readonly<EventFields[Kind]>
}

export interface LessonFault {
  /** The responses that it has dropped, or the followers that it has stalled. */
  readonly hits: number
  /** Ends the fault. Safe to call twice. */
  remove(): void
}

export interface ConnectTask {
  readonly id: number
  /** Such as `RUNNING`, `UNASSIGNED` or `FAILED`. */
  readonly state: string
  /** The number of the worker that last reported it; null if that worker is not running. */
  readonly worker: number | null
}

/** A distributed Connect cluster, whose workers are numbered from 1. */
export interface LessonConnect {
  /** The numbers of the workers that are running and not paused. */
  runningWorkers(): readonly number[]
  /** Creates the connector, or replaces its config. */
  putConnector(name: string, config: Configs): Promise<void>
  /** Null while no worker can report the connector's status, as during some rebalances. */
  tasks(connector: string): Promise<readonly ConnectTask[] | null>
  killWorker(worker: number): Promise<void>
  /** Does nothing if the worker is running. */
  startWorker(worker: number): Promise<void>
}

/** An application process. After `end`, its connections are reset and its ports never call back. */
export interface HostProcess {
  readonly ports: ClientPorts
  /** At least `bootstrap.servers` and `client.id`. */
  readonly configs: Configs
  end(how: 'killed' | 'stopped'): void
}

export type NodeAction = 'kill' | 'stop' | 'start' | 'pause' | 'resume'

/** The cluster of one attempt at a lesson: a simulation, or the fixture. */
export interface LessonHost {
  readonly clock: Clock
  /** The pause before each step of an action. */
  readonly stepMs: number
  /** The host may throw from its methods if the lesson has not asked for workers. */
  readonly connect: LessonConnect
  readonly counter: LessonCounter
  /** Set by the environment, whose clients and incidents it adds to the host's frames. */
  amendFrame: (frame: Frame) => Frame
  /** No running process has this name. It is `HARNESS`, or the client ID to show. */
  startProcess(name: string): HostProcess
  state(): Promise<LessonClusterState>
  /** The latest events of this kind since the attempt began, oldest first. */
  events<Kind extends EventKind>(kind: Kind): readonly LessonEvent<Kind>[]
  /** Adds a line to the event feed. */
  note(text: string): void
  /** Resolves when the action is complete. Does nothing if the node is already in that state. */
  controlNode(id: number, action: NodeAction): Promise<void>
  /** Blocks both directions between a node and each of the peers, which are nodes or processes. */
  cut(node: number, peers: readonly MessageEndpoint[], label: string): LessonFault
  /** Withholds the leader's Fetch responses. Removing the fault discards them. */
  stallFollowers(leader: number, followers: readonly number[], label: string): LessonFault
  /** The process's next request of this API is handled, but its connection then breaks. */
  loseResponse(process: string, api: ApiName, label: string): LessonFault
  /** Rolls and compacts the compacted logs of every running broker. */
  compact(): Promise<void>
}
