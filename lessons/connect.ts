import type { Round } from './runner/lesson.ts'
import { count, list } from './api/phrases.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const NAME = 'order-generator'
const TOPIC = 'orders'
const TASKS = 4
const CRASHING_WORKER = 2
const CONFIG = {
  'connector.class': 'io.confluent.kafka.connect.datagen.DatagenConnector',
  'tasks.max': String(TASKS),
  'kafka.topic': TOPIC,
  quickstart: 'orders',
  'max.interval': '2000',
}

/** The task IDs of each running worker, by worker number. */
type Placement = ReadonlyMap<number, readonly number[]>

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  await env.createTopic(TOPIC)
  await env.change(env.k.connect.request('PUT', `connectors/${NAME}/config`, CONFIG))
  await settledTasks(env, 'the tasks to start')
  return [
    {
      context:
        'Kafka Connect moves data between Kafka and other systems. A connector splits its work into tasks, and a group of workers runs them. Here two workers share four tasks that generate orders. Worker 2 will crash.',
      question: 'How many tasks are running after its session has timed out?',
      choices: ['0 tasks', '2 tasks', '4 tasks'],
      action: 'Kill worker 2',
      view: ['connect'],
      explanation:
        'Configs and source offsets are stored in Kafka topics, so any worker can resume a task from its last committed offset. Records after that offset may be repeated. By default Connect first waits five minutes for the worker to return; here `scheduled.rebalance.max.delay.ms` is 0.',
      act: async () => {
        await env.k.connect.worker(CRASHING_WORKER).kill()
        const placement = await settledTasks(env, 'the session timeout and the rebalance')
        const running = [...placement.values()].flat()
        return { answer: count(running.length, 'task'), facts: describe(placement) }
      },
    },
    {
      context: 'Worker 2 will start again and rejoin the group.',
      question: 'How many tasks does worker 2 get?',
      choices: ['0 tasks', '2 tasks', '4 tasks'],
      action: 'Start worker 2',
      view: ['connect'],
      explanation:
        'Connect rebalances incrementally. It stops only the tasks that have to move to even out the load, and the other tasks keep running.',
      act: async () => {
        await env.during('worker 2 to start', () =>
          env.change(env.k.connect.worker(CRASHING_WORKER).start()),
        )
        const placement = await settledTasks(env, 'the rebalance')
        const own = placement.get(CRASHING_WORKER) ?? []
        return { answer: count(own.length, 'task'), facts: describe(placement) }
      },
    },
  ]
}

/** Waits until every task is running or has failed on a live worker, and the load is even. */
function settledTasks(env: LessonEnvironment, what: string): Promise<Placement> {
  return env.until(what, async () => {
    const workers = env.k.connect.workers.filter((each) => each.isRunning && !each.isPaused)
    if (workers.length === 0) return new Map()
    const addresses = workers.map(({ number, url }) => ({ number, address: new URL(url).host }))
    // The status is missing until the connector has started, and during some rebalances.
    const status = await env.k.connect.status(NAME).catch(() => null)
    const assigned = addresses.map(({ number, address }) => ({
      number,
      tasks:
        status?.tasks.filter((task) => task.worker_id === address && task.state !== 'UNASSIGNED') ??
        [],
    }))
    if (assigned.some(({ tasks }) => tasks.length !== TASKS / workers.length)) return null
    return new Map(
      assigned.map(({ number, tasks }) => [
        number,
        tasks.filter(({ state }) => state === 'RUNNING').map(({ id }) => id),
      ]),
    )
  })
}

function describe(placement: Placement): readonly string[] {
  if (placement.size === 0) return ['No worker is running.']
  return [...placement].map(([worker, tasks]) => `Tasks on worker ${worker}: ${list(tasks)}`)
}
