import type { ClusterSource } from '../../../fixture/dashboard/cluster-source.ts'
import type { Cluster } from '../../../fixture/index.ts'
import { OWN_CLIENT_ID, workerScope } from '../../../fixture/internal.ts'
import { attempt } from '../../../src/base/attempt.ts'
import type { Exhibit, Frame } from '../../../dashboard/model/index.ts'
import type { CutState, MessageEndpoint } from '../../../failures/history/traffic.ts'
import { withStalls } from '../../../dashboard/frames/frame-stalls.ts'
import { KafketteError } from '../../../src/base/errors.ts'
import type { EventKind } from '../../../src/ports/events.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import type { ApiName } from '../../../src/wire/request.ts'
import type { LessonEnvironment } from '../api/environment.ts'
import {
  HARNESS,
  type LessonClusterState,
  type HostProcess,
  type LessonConnect,
  type LessonEvent,
  type LessonFault,
  type LessonHost,
  type NodeAction,
} from '../api/host.ts'
import { LessonCounter } from '../api/lesson-counter.ts'
import type { LessonCluster } from '../api/lesson.ts'

interface Stoppable {
  stop(): Promise<void>
}

/** The demo's cluster during one attempt at a lesson. */
export class FixtureHost implements LessonHost {
  readonly clock: NodeClock = new NodeClock()
  /** Longer than the dashboard's interval, so that every step gets a frame. */
  readonly stepMs: number = 300
  /** Supplies the lesson's own view. It is called for every frame. */
  exhibits: () => readonly Exhibit[] = () => []
  amendFrame: (frame: Frame) => Frame = (frame) => frame
  readonly counter: LessonCounter
  readonly #k: Cluster
  readonly #source: ClusterSource
  readonly #isAboutControllers: boolean
  readonly #abort = new AbortController()
  readonly #changes = new Set<Promise<unknown>>()
  readonly #owned: Promise<Stoppable>[] = []
  /** The links that each fault of `stallFollowers` blocks, by its `id` in a frame. */
  readonly #stalls = new Map<string, readonly CutState[]>()

  constructor(k: Cluster, source: ClusterSource, { controllers = 1 }: LessonCluster = {}) {
    this.#k = k
    this.#source = source
    this.#isAboutControllers = controllers > 1

    // A broker that is starting has no view yet.
    this.counter = new LessonCounter({
      nowMs: () => source.nowMs(),
      views: () =>
        this.signal.aborted ? [] : k.brokers.flatMap((each) => attempt(() => each.view()) ?? []),
    })
    const unfollow = k.components.events.follow({}, (event) => this.counter.logs.onEvent(event))
    this.signal.addEventListener('abort', unfollow)
  }

  /** Throws once the attempt has ended, so do not keep the value across an `await`. */
  get k(): Cluster {
    this.signal.throwIfAborted()
    return this.#k
  }

  /** Aborted when the attempt ends. */
  get signal(): AbortSignal {
    return this.#abort.signal
  }

  get connect(): LessonConnect {
    const running = (): Cluster['connect']['workers'] =>
      this.k.connect.workers.filter(({ isRunning, isPaused }) => isRunning && !isPaused)
    return {
      runningWorkers: () => running().map(({ number }) => number),
      putConnector: async (name, config) => {
        const path = `connectors/${encodeURIComponent(name)}/config`
        await this.change(this.k.connect.request('PUT', path, config))
      },
      tasks: async (connector) => {
        const status = await this.k.connect.status(connector).catch(() => null)
        const numbers = new Map(running().map(({ url, number }) => [new URL(url).host, number]))
        const tasks = status?.tasks.map(({ id, state, worker_id: address }) => ({
          id,
          state,
          worker: numbers.get(address) ?? null,
        }))
        return tasks ?? null
      },
      killWorker: async (worker) => this.change(this.k.connect.worker(worker).kill()),
      startWorker: async (worker) => this.change(this.k.connect.worker(worker).start()),
    }
  }

  startProcess(name: string): HostProcess {
    const started = processOf(this.k, name)
    const end: HostProcess['end'] = (how) => {
      started.end(how)
      if (this.signal.aborted || how !== 'killed') return
      this.#source.feed.note(this.#source.nowMs(), 'fault', ['problem', `${name} was killed`])
    }
    return { ...started, end }
  }

  /** Adds the data that the brokers lack: the lesson's exhibits, and the state of its processes. */
  amend(frame: Frame): Frame {
    this.counter.update()

    const stalled = frame.faults.flatMap(({ id }) => this.#stalls.get(id) ?? [])
    const { partitions } = withStalls(frame, stalled)
    return this.amendFrame({ ...frame, partitions, exhibits: this.exhibits() })
  }

  state(): Promise<LessonClusterState> {
    this.counter.update()
    return this.#source.frame()
  }

  events<Kind extends EventKind>(kind: Kind): readonly LessonEvent<Kind>[] {
    return this.k.events({ kind }).map(({ node, fields }) => ({
      node: Number(/\d+$/.exec(node)?.[0]),
      fields: fields as unknown as LessonEvent<Kind>['fields'],
    }))
  }

  note(text: string): void {
    this.#source.feed.note(this.#source.nowMs(), 'lesson', ['notice', text])
  }

  async controlNode(id: number, action: NodeAction): Promise<void> {
    if (action !== 'start' && action !== 'resume') await this.#moveControllerOff(id)
    const broker = this.k.broker(id)
    if (broker.isRunning === (action === 'start')) return
    await this.change(broker[action]())
  }

  cut(node: number, peers: readonly MessageEndpoint[], label: string): LessonFault {
    return this.k.cut({ between: [node, peers], optional: true, label })
  }

  stallFollowers(leader: number, followers: readonly number[], label: string): LessonFault {
    const fault = this.k.fault({
      api: 'Fetch',
      from: 'brokers',
      broker: leader,
      clientId: new RegExp(`^broker-(${followers.join('|')})-fetcher`),
      silence: true,
      times: Infinity,
      optional: true,
      label,
    })

    const links = followers.map((to) => ({ id: `${leader}>${to}`, from: leader, to }))
    this.#stalls.set(`/faults/${fault.id}`, links)
    return fault
  }

  loseResponse(clientId: string, api: ApiName, label: string): LessonFault {
    return this.k.fault({ api, clientId, disconnect: true, applied: true, optional: true, label })
  }

  async compact(): Promise<void> {
    await this.k.compact()
  }

  /** Registers a request that changes the cluster, so that the next reset waits for it. */
  change<T>(request: Promise<T>): Promise<T> {
    const forget = (): boolean => this.#changes.delete(request)
    this.#changes.add(request)
    request.then(forget, forget)
    return request
  }

  /** Starts something that `close` stops, such as a second cluster. */
  own<T extends Stoppable>(start: () => Promise<T>): Promise<T> {
    this.signal.throwIfAborted()
    const started = start()
    this.#owned.push(started)
    return started
  }

  async changesSettled(): Promise<void> {
    await Promise.allSettled(this.#changes)
  }

  close(): void {
    this.#abort.abort(new KafketteError('LESSON_ENDED', 'The lesson has ended'))
    void this.change(this.#stopOwned())
  }

  /** Moves the active controller away, to avoid an election that the lesson is not about. */
  async #moveControllerOff(victim: number): Promise<void> {
    if (this.#isAboutControllers) return
    const running = (await this.state()).nodes.filter(({ process }) => process === 'running')
    if (running.find(({ isActiveController }) => isActiveController)?.id !== victim) return
    const successor = running.findLast(({ id, quorum }) => id !== victim && quorum?.isVoter)
    if (successor !== undefined) await this.change(this.k.moveController(successor.id))
  }

  /** In reverse order, because a later one may use an earlier one. Never rejects. */
  async #stopOwned(): Promise<void> {
    for (const started of this.#owned.splice(0).reverse()) {
      await started.then((each) => each.stop()).catch(() => undefined)
    }
  }
}

/** An application process that connects to the cluster. */
export function processOf(k: Cluster, name: string): HostProcess {
  const scope = workerScope(new NodeClock(), false)
  // The dashboard and the faults ignore the fixture's own client ID.
  const clientId = name === HARNESS ? OWN_CLIENT_ID : name
  return {
    ports: scope.ports,
    configs: { 'bootstrap.servers': k.bootstrapServers, 'client.id': clientId },
    end: () => scope.kill(),
  }
}

/** For the lessons that need Node. Throws once the attempt has ended. */
export function fixtureOf({ host }: LessonEnvironment): FixtureHost {
  if (host instanceof FixtureHost) return host
  throw new KafketteError('UNSUPPORTED', 'This lesson runs only in "kafkette demo"')
}
