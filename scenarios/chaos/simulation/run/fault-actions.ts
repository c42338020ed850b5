// What each fault of the table does when it fires.
import { hasDefect, HAZARDS } from '../../../../platform/causes/library-defects.ts'
import { present } from '../../../../src/base/assert.ts'
import { GRACE_MS } from '../../app/application.ts'
import { MIXED, UNTESTED_OVERLAP, writeTransactions } from '../../faults/input-transactions.ts'
import { formatMs } from '../../format-ms.ts'
import { eventsOf } from '../../history/history.ts'
import type { Recorder } from '../../history/recorder.ts'
import type { InputFeed } from '../../input/input-feed.ts'
import type { RunClock } from '../../run-clock.ts'
import { isLocal, type Effect } from '../effect.ts'
import { FATAL_ERRORS, RETRIABLE_ERRORS, type FaultName } from '../fault-table.ts'
import type { Occurrence } from './effect-log.ts'
import type { Incarnation } from './incarnation.ts'
import type { SimulatedApp } from './simulated-app.ts'
import type { SimulatedKafka } from './simulated-kafka.ts'
import type { Fate } from './tapped-connection.ts'

/** Longer than the default auto-commit interval. */
const IN_FLIGHT_MS = 6000
const DELAY_MS = 1500
/** As in real time. */
const FATAL_MS = { produce: 1000, other: 300 }
const DOWN_MS = 1000
/** A leader accepts writes for this long after its followers have lost contact. */
const UNREPLICATED_MS = 50
/** How long a fault waits for the other instances to take over, and then lets them work. */
const TAKEOVER_MS = 30_000
const WORK_MS = 300

export interface Stage {
  readonly clock: RunClock
  readonly kafka: SimulatedKafka
  readonly app: SimulatedApp
  readonly outageMs: number
  /** False if the user has declared the number of instances. */
  readonly mayAddInstance: boolean
  /** Resolves when the first input has been written. */
  readonly fed: Promise<InputFeed | null>
  readonly hasInput: boolean
}

export interface Firing extends Stage, Occurrence {
  readonly history: Recorder
  readonly number: number
  readonly log: (text: string, isUndo?: boolean) => void
}

export interface Injection {
  /** A sentence that names the source lines. */
  readonly description: string
  readonly fate?: Fate
  /** The later effects that have the same fate until `run` has finished. */
  readonly spreadsTo?: (effect: Effect) => boolean
  /** Its first statements run before the effect does. */
  readonly run?: () => Promise<unknown>
}

export const FAULT_ACTIONS: Readonly<Record<FaultName, (firing: Firing) => Injection>> = {
  kill: (firing) => ({ description: between(firing, 'was killed'), run: () => restart(firing, 0) }),
  stop: (firing) => ({
    description: between(firing, 'got SIGTERM'),
    run: () => restart(firing, GRACE_MS),
  }),
  'kill-in-flight': killInFlight,
  pause: (firing) => ({
    description: isLocal(firing.point)
      ? `${firing.app.nameOf(firing.sender)} was paused and evicted after ${firing.text}`
      : between(firing, 'was paused and evicted'),
    run: () => pause(firing),
  }),
  'lost-response': loseResponse,
  'dependency-lost-response': loseResponse,
  error: (firing) => reject(firing, RETRIABLE_ERRORS),
  'fatal-error': (firing) =>
    prolong(
      firing,
      reject(firing, FATAL_ERRORS),
      firing.point.api === 'Produce' ? FATAL_MS.produce : FATAL_MS.other,
    ),
  outage: (firing) => ({
    ...prolong(firing, reject(firing, RETRIABLE_ERRORS), firing.outageMs),
    spreadsTo: ({ api }) => api === firing.point.api,
  }),
  'topic-outage': (firing) => prolong(firing, reject(firing, RETRIABLE_ERRORS), firing.outageMs),
  'dependency-error': fail,
  'dependency-outage': (firing) => prolong(firing, fail(firing), firing.outageMs),
  'http-error': (firing) => respondWith(firing, '500 Internal Server Error'),
  'http-throttling': (firing) =>
    prolong(firing, respondWith(firing, '429 Too Many Requests'), DOWN_MS),
  'http-outage': (firing) =>
    prolong(firing, respondWith(firing, '503 Service Unavailable'), firing.outageMs),
  delay,
  'dependency-delay': delay,
  'leader-loss': (firing) =>
    onBroker(firing, 'stopped replicating, and was then killed', loseBroker),
  'coordinator-loss': (firing) =>
    onBroker(firing, 'stopped replicating, and was then killed', loseBroker),
  'broker-restart': (firing) => onBroker(firing, 'began to shut down', restartBroker),
  cut: (firing) => onBroker(firing, 'was cut off from the cluster', isolateBroker),
  'min-isr': (firing) => ({
    ...onBroker(firing, 'lost all of its followers', loseFollowers),
    fate: { kind: 'delay', delayMs: UNREPLICATED_MS },
  }),
  rebalance: (firing) => ({
    description: between(firing, 'was evicted from its groups'),
    run: () =>
      firing.clock.sleep(0).then(() => firing.kafka.evict(firing.sender.instance.machine.name)),
  }),
  scale: (firing) => ({
    description: `When ${firing.text}, another instance started`,
    run: () => scale(firing),
  }),
  'aborted-input': (firing) => abortInput(firing, false),
  'overlapping-aborts': (firing) => abortInput(firing, true),
  'duplicate-input': ({ fed, number }) => ({
    description: 'A producer wrote input records again',
    run: async () => (await fed)?.duplicate(number),
  }),
}

function between({ app, sender, previous, text }: Firing, event: string): string {
  return `${app.nameOf(sender)} ${event} ${previous === undefined ? '' : `after ${previous}, `}before ${text}`
}

async function restart({ app, sender, log }: Firing, graceMs: number): Promise<void> {
  await app.end(sender, graceMs)
  await app.replace(sender, () => log(`${app.nameOf(sender)} restarts`, true))
}

function killInFlight(firing: Firing): Injection {
  const { app, clock, sender, text, log } = firing

  return {
    description: `When ${text}, the request hung for ${formatMs(IN_FLIGHT_MS)}, until the process was killed`,
    fate: { kind: 'delay', delayMs: Infinity },
    run: async () => {
      await clock.sleep(IN_FLIGHT_MS)
      if (!sender.process.isAlive) return

      log(`${app.nameOf(sender)} is killed`)
      await restart(firing, 0)
    },
  }
}

/** The other instances take over the partitions, and the paused process then continues as a zombie. */
async function pause(firing: Firing): Promise<void> {
  const { app, kafka, clock, sender, log } = firing
  const { machine } = sender.instance
  if (machine.isPaused) return

  machine.pause()
  await clock.sleep(UNREPLICATED_MS)
  kafka.evict(machine.name)

  const extra = firing.mayAddInstance ? addInstance(firing) : null
  await awaitWork(firing, app.serving)

  log(`${app.nameOf(sender)} resumes`, true)
  machine.resume()
  if (extra === null) return

  await clock.sleep(WORK_MS)
  await removeInstance(firing, extra)
}

async function scale(firing: Firing): Promise<void> {
  await firing.clock.sleep(0)

  const extra = addInstance(firing)
  await awaitWork(firing, [extra])
  await removeInstance(firing, extra)
}

function addInstance({ app, log }: Firing): Incarnation {
  const extra = app.add(true)
  log(`${app.nameOf(extra)} starts`)
  return extra
}

async function removeInstance(firing: Firing, extra: Incarnation): Promise<void> {
  if (!extra.isRunning) return

  firing.log(`${firing.app.nameOf(extra)} gets SIGTERM`, true)
  await restart({ ...firing, sender: extra }, GRACE_MS)
}

async function awaitWork(firing: Firing, processes: readonly Incarnation[]): Promise<void> {
  const { clock } = firing
  const sinceMs = clock.nowMs()
  // A consumer asks for its offsets after each new assignment.
  const hasWorked = (each: Incarnation): boolean =>
    firing.hasInput ? each.hasSentSince(sinceMs, 'OffsetFetch') : each.listening.size > 0
  const isOver = (): boolean =>
    processes.every((each) => !each.isRunning) || processes.some(hasWorked)

  await clock.until(TAKEOVER_MS, isOver, WORK_MS)
  await clock.sleep(WORK_MS)
}

/** The transactions overlap if the user has declared them, or if the client has no known defect. */
function abortInput(firing: Firing, isDeclared: boolean): Injection {
  const { fed, history, clock, kafka, number, log } = firing

  return {
    description: 'Producers wrote input in transactions, and aborted most of them',
    run: async () => {
      const feed = await fed
      if (feed === null) return

      const isAffected = eventsOf(history, 'last-request').some(({ clientId }) =>
        hasDefect('interleaved-aborts', history.events, clientId),
      )
      const interleaved = isDeclared || !isAffected
      if (!interleaved) {
        history.add({ kind: 'warning', message: HAZARDS['interleaved-aborts'] })
        history.add({ kind: 'untested', message: UNTESTED_OVERLAP })
      }

      const { fetches } = kafka
      await writeTransactions({
        feed,
        clock,
        fetches,
        transactions: MIXED,
        interleaved,
        number,
        report: log,
      })
    },
  }
}

function loseResponse({ text, point }: Firing): Injection {
  return {
    description: `When ${text}, the response was lost`,
    fate: { kind: point.kind === 'response' ? 'fail' : 'lose-response' },
  }
}

function fail({ text, point }: Firing): Injection {
  return {
    description: `When ${text}, ${isLocal(point) ? 'it got an I/O error' : 'the connection was reset'}`,
    fate: { kind: 'fail' },
  }
}

function respondWith({ text }: Firing, status: string): Injection {
  return {
    description: `When ${text}, the response was HTTP ${status}`,
    fate: { kind: 'status', status },
  }
}

function reject(firing: Firing, errors: typeof FATAL_ERRORS): Injection {
  const error = errors[present(firing.point.api, 'the API')]
  if (error === undefined) return fail(firing)

  return {
    description: `When ${firing.text}, the broker responded with ${error}`,
    fate: { kind: 'reject', error },
  }
}

/** A process that exits has handled the error, and its restarts would only repeat that. */
function prolong(
  { clock, point, sender, log }: Firing,
  injection: Injection,
  durationMs: number,
): Injection {
  const { dependency, summary } = point

  return {
    ...injection,
    description: `${injection.description}, and that went on for up to ${formatMs(durationMs)}`,
    spreadsTo: (effect) =>
      dependency === undefined ? effect.summary === summary : effect.dependency === dependency,
    run: async () => {
      await clock.until(durationMs, () => !sender.process.isAlive, WORK_MS)
      log('The errors end', true)
    },
  }
}

function delay({ clock, text }: Firing): Injection {
  return {
    description: `When ${text}, the request was delayed by ${formatMs(DELAY_MS)}`,
    fate: { kind: 'delay', delayMs: DELAY_MS },
    run: () => clock.sleep(DELAY_MS),
  }
}

function onBroker(
  firing: Firing,
  event: string,
  act: (firing: Firing, broker: number) => Promise<void>,
): Injection {
  const { clock, kafka, point, text } = firing
  const broker = present(point.broker, 'the broker')

  return {
    description: `When ${text}, broker ${broker} ${event}`,
    run: async () => {
      await clock.sleep(0)
      await act(firing, broker)
      await kafka.awaitHealth()
    },
  }
}

async function loseBroker(firing: Firing, broker: number): Promise<void> {
  const heal = firing.kafka.isolate(broker)
  await firing.clock.sleep(UNREPLICATED_MS)

  killBroker(firing, broker)
  await firing.clock.sleep(DOWN_MS)

  heal()
  startBroker(firing, broker)
}

async function restartBroker(firing: Firing, broker: number): Promise<void> {
  const { cluster } = firing.kafka
  const machine = cluster.machineOf(broker)

  cluster.shutdown(machine.name, () => undefined)
  await firing.clock.until(Infinity, () => !machine.isUp, WORK_MS)

  firing.kafka.fence(broker)
  await firing.clock.sleep(DOWN_MS)
  startBroker(firing, broker)
}

/** Clients still reach the broker, which does not know that it has been replaced as a leader. */
async function isolateBroker({ clock, kafka, log }: Firing, broker: number): Promise<void> {
  const heal = kafka.isolate(broker)
  kafka.fence(broker)
  await clock.sleep(DOWN_MS)

  log(`Broker ${broker} reaches the cluster again`, true)
  heal()
}

async function loseFollowers(firing: Firing, leader: number): Promise<void> {
  const others = firing.kafka.cluster.nodes.filter(
    ({ isBroker, nodeId }) => isBroker && nodeId !== leader,
  )

  for (const { nodeId } of others) killBroker(firing, nodeId)
  await firing.clock.sleep(DOWN_MS)
  for (const { nodeId } of others) startBroker(firing, nodeId)
}

function killBroker({ kafka, log }: Firing, broker: number): void {
  log(`Broker ${broker} is killed`)
  kafka.cluster.crash(kafka.cluster.machineOf(broker).name)
  kafka.fence(broker)
}

function startBroker({ kafka, log }: Firing, broker: number): void {
  log(`Broker ${broker} restarts`, true)
  kafka.cluster.restart(kafka.cluster.machineOf(broker).name)
}
