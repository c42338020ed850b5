import { withClients } from '../../../dashboard/frames/client-records.ts'
import type { CounterOptions, PlacedRecord } from '../../ledger/record-counter.ts'
import type { Frame } from '../../../dashboard/model/index.ts'
import type { Action } from '../../model/playground.ts'
import {
  SANDBOX_LIMITS,
  type ClientRole,
  type ConsumerSettings,
  type ProducerSettings,
  type SandboxAction,
  type SandboxMachine,
  type SandboxState,
} from '../../model/sandbox.ts'
import type { SimBackend } from '../../../scenarios/simulator/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import type { ActivityStage } from '../activity.ts'
import { OFFERED_FAULTS } from './offered-faults.ts'
import type { ClientApplication, ClientContext } from './sandbox-client.ts'
import { isConnectTopic, SandboxConnectors } from './sandbox-connectors.ts'
import { DEFAULT_CONSUMER, SandboxConsumer, type SandboxSubscription } from './sandbox-consumer.ts'
import { SandboxCounter } from './sandbox-counter.ts'
import { SandboxFaults } from './sandbox-faults.ts'
import { DEFAULT_PRODUCER, SandboxProducer } from './sandbox-producer.ts'
import { SandboxTopics } from './sandbox-topics.ts'

type ActionOf<Kind extends SandboxAction['kind']> = SandboxAction & { readonly kind: Kind }

/** Lets a viewer change a stage's cluster and clients. Until then, it does not affect the trace. */
export class Sandbox {
  readonly counter: SandboxCounter
  readonly topics: SandboxTopics
  readonly #backend: SimBackend
  readonly #faults: SandboxFaults
  readonly #connectors: SandboxConnectors
  /** Includes the removed ones, whose names are not used again. */
  readonly #clients = new Map<string, ClientApplication>()
  readonly #removed = new Set<string>()
  #notice: SandboxState['notice'] = null

  constructor(stage: ActivityStage, options: CounterOptions = {}) {
    const { backend } = stage
    this.#backend = backend
    this.counter = new SandboxCounter(backend, (group) => this.heldBy(group), options)
    this.#faults = new SandboxFaults(backend)
    this.#connectors = new SandboxConnectors(stage, this.counter)
    const notify = (text: string, isError = false): void => {
      this.#notice = { text, isError }
    }
    this.topics = new SandboxTopics(backend, notify, isConnectTopic)
    backend.onStep = notify
    stage.observer.amend = (frame) => this.#amend(frame)
  }

  /** Throws `ConfigError`, and changes nothing, if the action is not possible now. */
  apply(action: Action): void {
    const notice = this.#notice
    this.#dispatch(action)
    if (this.#notice === notice && this.topics.isIdle) this.#notice = null
  }

  state(): SandboxState {
    const { counter } = this
    const { cluster, clients } = this.#backend
    return {
      counts: counter.ledger.counts,
      groups: counter.groups.map((group) => counter.groupCounts(group)),
      nodes: cluster.nodes.map(({ name, nodeId, isBroker, isController }) => ({
        ...this.#machine(name, cluster.startFailure(name)),
        id: nodeId,
        isBroker,
        isController,
      })),
      topics: this.topics.list(),
      clients: clients
        .filter((name) => !this.#removed.has(name))
        .map((name) => {
          const own = this.#clients.get(name)
          const other: ClientRole = { role: this.#connectors.isWorker(name) ? 'worker' : 'other' }
          return { ...this.#machine(name, own?.error ?? null), ...(own?.role ?? other) }
        }),
      connectors: this.#connectors.list(),
      faults: OFFERED_FAULTS,
      notice: this.#notice,
      allowed: null,
    }
  }

  /** The records that the group's live members have polled and will still process. */
  heldBy(group: string): readonly PlacedRecord[] {
    return [...this.#clients.values()].flatMap((client) =>
      client instanceof SandboxConsumer && client.subscription.group === group ? client.held : [],
    )
  }

  addProducer(topic: string, settings: Partial<ProducerSettings> = {}): SandboxProducer {
    const context = this.#nextClient('producer')
    return this.#start(new SandboxProducer(context, topic, { ...DEFAULT_PRODUCER, ...settings }))
  }

  addConsumer(subscription: SandboxSubscription, settings: Partial<ConsumerSettings> = {}): void {
    this.#assertMayJoin(subscription)
    const context = this.#nextClient('consumer')
    this.#start(new SandboxConsumer(context, subscription, { ...DEFAULT_CONSUMER, ...settings }))
  }

  #amend(frame: Frame): Frame {
    const clients = [...this.#clients.values()]
      .filter(({ name }) => !this.#backend.isRemoved(name))
      .map((client) => ({ ...client.describe(), process: this.#faults.processOf(client.name) }))
    return withClients(this.counter.amend(frame), clients)
  }

  #dispatch(action: Action): void {
    const { topics } = this
    switch (action.kind) {
      case 'add-broker':
        return this.#addBroker()
      case 'add-worker':
        return this.#connectors.addWorker()
      case 'add-topic':
        return topics.create(action.topic, action.partitions, action.replicas)
      case 'add-partitions':
        return topics.addPartitions(action.topic, action.partitions)
      case 'reassign':
        return topics.reassign(action.topic)
      case 'elect-preferred':
        return topics.electPreferred()
      case 'set-topic':
        return topics.set(action.target, action.name, action.value)
      case 'add-producer':
      case 'add-consumer':
      case 'add-source':
      case 'add-sink':
        return this.#addClient(action)
      case 'set':
        return this.#own(action.target).set(action.name, action.value)
      case 'send':
        return this.#send(action)
      case 'remove':
        return this.#remove(action.target)
      case 'cut':
        return this.#faults.cut(this.#present(action.target), this.#present(action.from))
      case 'heal':
        return this.#faults.heal(this.#present(action.target), action.from)
      case 'inject':
        return this.#inject(action)
      case 'repair':
        return this.#faults.repair()
      case 'kill':
      case 'stop':
      case 'pause':
      case 'start':
      case 'power-cut':
      case 'wipe':
      case 'lose-responses':
        return this.#faults.apply(action.kind, this.#present(action.target))
      default:
        throw new ConfigError(`This run has no action "${action.kind}"`)
    }
  }

  #inject({ name, target }: ActionOf<'inject'>): void {
    const { targets } = OFFERED_FAULTS.find((each) => each.name === name) ?? {}
    if (targets === 'topic') this.topics.assertKnown(target)
    this.#faults.injectNamed(name, this.#present(target))
  }

  #addBroker(): void {
    const { cluster } = this.#backend
    if (cluster.nodes.filter(({ isBroker }) => isBroker).length >= SANDBOX_LIMITS.brokers) {
      throw new ConfigError(`The sandbox can have at most ${SANDBOX_LIMITS.brokers} brokers`)
    }
    const { nodeId } = cluster.addBroker()
    const text = `Broker ${nodeId} gets no replicas until you reassign a topic, or add a topic or a partition.`
    this.#notice = { text, isError: false }
  }

  #addClient(action: ActionOf<'add-producer' | 'add-consumer' | 'add-source' | 'add-sink'>): void {
    const { topic } = action
    this.topics.assertKnown(topic)
    if (action.kind === 'add-consumer') {
      this.addConsumer({ topic, group: action.group, protocol: action.protocol })
    } else if (action.kind === 'add-producer') {
      this.addProducer(topic)
    } else {
      if (action.kind === 'add-sink') this.#assertRoomForGroup()
      this.#connectors.add(action.kind === 'add-sink' ? 'sink' : 'source', topic)
    }
  }

  /** A group's counts are right only if the sandbox sees all of its members. */
  #assertMayJoin({ group, protocol }: SandboxSubscription): void {
    const { workload } = this.#backend.plan
    if (workload.some((plan) => Object.values(plan).includes(group))) {
      throw new ConfigError(`The scenario uses the name "${group}". Choose another group.`)
    }
    if (/^connect-|^sandbox-connect$/.test(group)) {
      throw new ConfigError(`The name "${group}" is reserved for Connect. Choose another group.`)
    }
    if (!this.counter.groups.includes(group)) return this.#assertRoomForGroup()
    for (const { role } of this.#clients.values()) {
      if (role.role !== 'consumer' || role.group !== group) continue
      if ((role.protocol === 'share') === (protocol === 'share')) continue
      const type = role.protocol === 'share' ? 'share' : 'consumer'
      throw new ConfigError(`"${group}" is a ${type} group. Choose another group.`)
    }
  }

  #assertRoomForGroup(): void {
    if (this.counter.groups.length < SANDBOX_LIMITS.groups) return
    throw new ConfigError(`A run can have at most ${SANDBOX_LIMITS.groups} groups`)
  }

  #nextClient(prefix: string): ClientContext {
    const { clients, runningClients } = SANDBOX_LIMITS
    if (this.#clients.size - this.#removed.size >= runningClients) {
      throw new ConfigError(`The sandbox can have at most ${runningClients} clients at a time`)
    }
    if (this.#clients.size >= clients) {
      throw new ConfigError(`A run can have at most ${clients} clients. Restart it to add more.`)
    }
    const taken = new Set([...this.#clients.keys(), ...this.#backend.clients])
    let number = 1
    while (taken.has(`${prefix}-${number}`)) number += 1
    return { name: `${prefix}-${number}`, backend: this.#backend, counter: this.counter }
  }

  #start<Client extends ClientApplication>(client: Client): Client {
    this.#clients.set(client.name, client)
    this.#backend.startClient(client)
    return client
  }

  #send({ target, key, value }: ActionOf<'send'>): void {
    const client = this.#own(target)
    if (!(client instanceof SandboxProducer)) throw new ConfigError(`${target} is not a producer`)
    const process = this.#faults.processOf(target)
    if (process !== 'running') throw new ConfigError(`${target} is ${process}`)
    client.send({ key, value })
  }

  #remove(name: string): void {
    if (this.#connectors.remove(name)) return
    const client = this.#own(name)
    this.#removed.add(name)
    if (this.#faults.processOf(name) === 'running') client.stop()
    else this.#backend.removeClient(name)
  }

  #own(name: string): ClientApplication {
    const client = this.#clients.get(this.#present(name))
    if (client !== undefined) return client
    throw new ConfigError(`The sandbox has no producer or consumer "${name}"`)
  }

  #present(name: string): string {
    if (this.#removed.has(name)) throw new ConfigError(`${name} has been removed`)
    return name
  }

  #machine(name: string, error: string | null): SandboxMachine {
    const faults = this.#faults
    return { name, process: faults.processOf(name), cuts: faults.cutsOf(name), error }
  }
}
