import { parentPort, workerData } from 'node:worker_threads'
import { present } from '../../src/base/assert.ts'
import type { EventField } from '../../src/ports/events.ts'
import { NodeClock } from '../../src/real/node-clock.ts'
import { NodeNetwork } from '../../src/real/node-network.ts'
import { NodeRandom } from '../../src/real/node-random.ts'
import { parseConnectorConfig } from '../config/connector-config.ts'
import { parseDistributedConfig, parseStandaloneConfig } from '../config/worker-config.ts'
import { builtinPlugins } from './builtin-plugins.ts'
import { Plugins } from '../plugins/plugins.ts'
import type { ExactlyOnceChecks } from '../runtime/source/exactly-once.ts'
import { stacksOf } from '../runtime/errors/failure-trace.ts'
import { kafkaClients } from '../runtime/kafka-clients.ts'
import { createTask } from '../runtime/task-factory.ts'
import { TaskLife } from '../runtime/task-life.ts'
import type { SourceOffset } from '../store/offset-records.ts'
import { groupOffsets } from '../store/group-stores.ts'
import { voiceOf, type Tell } from '../common/worker-event.ts'
import {
  errorOf,
  plainError,
  type FromThread,
  type ThreadData,
  type ToThread,
  type Wish,
} from './thread-messages.ts'
import { ThreadOffsets } from './thread-offsets.ts'
import { pluginsIn } from './thread-plugins.ts'
import { PULSE_MS } from './watched-thread.ts'
import type { CreatedTask } from '../runtime/task-options.ts'

// The entry point of a thread that runs one task. Ports cannot cross threads, so it creates its
// own.

const port = present(parentPort, 'the port to the worker')
const data = workerData as ThreadData
const ports = {
  clock: new NodeClock(),
  network: new NodeNetwork(),
  random: new NodeRandom(),
  events: { emit: onClientEvent },
}
const life = new TaskLife(data.target)
const checks: ExactlyOnceChecks = {
  beforeProducer: async () => void (await ask({ what: 'beforeProducer' })),
  afterProducer: async () => void (await ask({ what: 'afterProducer' })),
}
/** Requests that await a response from the worker, by request number. */
const wishes = new Map<
  number,
  { resolve: (offsets: readonly SourceOffset[]) => void; reject: (error: Error) => void }
>()
let lastWish = 0

port.on('message', (message: ToThread) => {
  switch (message.kind) {
    case 'target':
      return life.setTarget(message.target)
    case 'stop':
      return life.stop()
    case 'answer':
      wishes.get(message.number)?.resolve(message.offsets)
      return void wishes.delete(message.number)
    case 'refusal':
      wishes.get(message.number)?.reject(errorOf(message.error))
      return void wishes.delete(message.number)
  }
})

try {
  const { running, metrics } = await create()
  const tellAlive = (): void => {
    post({ kind: 'alive', metrics: metrics.all() })
    ports.clock.after(PULSE_MS, 'connect.thread.pulse', tellAlive)
  }
  tellAlive()
  await running.run()
  post({ kind: 'alive', metrics: metrics.all() })
  post({ kind: 'over', error: null })
} catch (error) {
  post({ kind: 'over', error: plainError(error) })
}

async function create(): Promise<CreatedTask> {
  const { id, connectorProperties, taskProperties, workerProperties, hasChecks } = data
  const quiet = voiceOf(() => undefined, null)
  const className = connectorProperties['connector.class']?.trim() ?? ''
  const plugins = new Plugins([...builtinPlugins, ...(await pluginsIn(data.modules, className))])
  const parse = data.isDistributed ? parseDistributedConfig : parseStandaloneConfig
  const worker = parse(workerProperties, quiet)
  const tell: Tell = (event) => post({ kind: 'event', event })
  const warn = (message: string): void =>
    voiceOf(tell, id.connector).tell('warning', 'warn', message)
  const options = {
    worker,
    plugins,
    clients: kafkaClients(ports),
    offsets: new ThreadOffsets(ask),
    clock: ports.clock,
    random: ports.random,
    tell,
    traceOf: stacksOf,
    ...(data.isDistributed && { group: groupOffsets(worker, ports, warn) }),
  }
  const created: CreatedTask = createTask(options, {
    id,
    config: parseConnectorConfig(connectorProperties, plugins, quiet),
    properties: taskProperties,
    life,
    checks: hasChecks ? checks : null,
    onState: (state) => {
      created.metrics.enter(state)
      post({ kind: 'state', state })
    },
    onTopicUsed: (topic) => post({ kind: 'topic', topic }),
  })
  return created
}

/** Reports the member ID, so that the worker can remove it from the group after terminating us. */
function onClientEvent(kind: string, { member }: Readonly<Record<string, EventField>>): void {
  if (kind === 'client.group-joined') post({ kind: 'member', member: String(member) })
  if (kind === 'client.group-left') post({ kind: 'member', member: null })
}

function post(message: FromThread): void {
  port.postMessage(message)
}

function ask(wish: Wish): Promise<readonly SourceOffset[]> {
  lastWish += 1
  const number = lastWish
  return new Promise((resolve, reject) => {
    wishes.set(number, { resolve, reject })
    post({ kind: 'wish', number, wish })
  })
}
