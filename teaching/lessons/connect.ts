import { count, defineLesson, list, type LessonEnvironment } from './index.ts'

const NAME = 'counter'
const TOPIC = 'numbers'
const CRASHING_WORKER = 2
const STRING_CONVERTER = 'org.apache.kafka.connect.storage.StringConverter'
const TRANSFORMS = 'org.apache.kafka.connect.transforms'
/** Task N counts in partition N. The transforms leave N as the key, and the count as the value. */
const CONFIG = {
  'connector.class': 'org.apache.kafka.connect.tools.SchemaSourceConnector',
  'num.messages': '1000000',
  'key.converter': STRING_CONVERTER,
  'value.converter': STRING_CONVERTER,
  transforms: 'copy,key,value',
  'transforms.copy.type': `${TRANSFORMS}.ValueToKey`,
  'transforms.copy.fields': 'id',
  'transforms.key.type': `${TRANSFORMS}.ExtractField$Key`,
  'transforms.key.field': 'id',
  'transforms.value.type': `${TRANSFORMS}.ExtractField$Value`,
  'transforms.value.field': 'seqno',
}
const TASKS = {
  choices: ['0 tasks', '1 task', '2 tasks', '4 tasks'],
  view: ['flow', TOPIC],
} as const

/** The IDs of the running tasks of each running worker, by worker number. */
type Placement = ReadonlyMap<number, readonly number[]>

export const connectLesson = defineLesson({
  name: 'connect',
  title: 'Losing a Connect worker',
  summary: 'How the tasks of a connector move between workers',
  settings: { connector: { 'tasks.max': ['4', '2'], topic: TOPIC, throughput: '1' } },
  cluster: { connectWorkers: 2 },
  async prepare(env, settings) {
    const tasks = Number(settings.connector['tasks.max'])
    await env.createTopic(TOPIC, { partitions: tasks, replicas: 1 })
    env.followConnector(NAME, TOPIC)
    await env.during('the connector to be created', () =>
      env.connect.putConnector(NAME, { ...CONFIG, ...settings.connector }),
    )
    await settledTasks(env, tasks, 'the tasks to start')
    return [
      {
        ...TASKS,
        context: `Two workers share a connector's ${tasks} tasks. Each task counts upwards in its own partition. Worker 2 will crash.`,
        question: 'How many tasks are running after worker 2 has timed out?',
        action: 'Kill worker 2',
        explanation:
          'Configs and source offsets are stored in Kafka topics, so any worker can resume a task from its last committed offset. Records after that offset may be repeated. By default Connect first waits five minutes for the worker to return; here `scheduled.rebalance.max.delay.ms` is 0.',
        act: async () => {
          await env.connect.killWorker(CRASHING_WORKER)
          const placement = await settledTasks(env, tasks, 'the session timeout and the rebalance')
          const running = [...placement.values()].flat()
          return { answer: count(running.length, 'task'), facts: describe(placement) }
        },
      },
      {
        ...TASKS,
        context: 'Worker 2 will start again and rejoin the group.',
        question: 'How many tasks does worker 2 get?',
        action: 'Start worker 2',
        explanation:
          'Connect rebalances incrementally. It stops only the tasks that have to move to even out the load, and the other tasks keep running.',
        act: async () => {
          await env.during('worker 2 to start', () => env.connect.startWorker(CRASHING_WORKER))
          const placement = await settledTasks(env, tasks, 'the rebalance')
          const own = placement.get(CRASHING_WORKER) ?? []
          return { answer: count(own.length, 'task'), facts: describe(placement) }
        },
      },
    ]
  },
})

/** Waits until every task is running or has failed on a live worker, and the load is even. */
async function settledTasks(
  env: LessonEnvironment,
  total: number,
  what: string,
): Promise<Placement> {
  const placement = await env.until(what, async (): Promise<Placement | null> => {
    const workers = env.connect.runningWorkers()
    const tasks = (await env.connect.tasks(NAME)) ?? []
    const result = new Map<number, readonly number[]>()
    for (const number of workers) {
      const own = tasks.filter(({ worker, state }) => worker === number && state !== 'UNASSIGNED')
      if (own.length !== total / workers.length) return null
      result.set(
        number,
        own.filter(({ state }) => state === 'RUNNING').map(({ id }) => id),
      )
    }
    return result
  })
  await env.step('The rebalance is complete')
  return placement
}

function describe(placement: Placement): readonly string[] {
  if (placement.size === 0) return ['No worker is running.']
  return [...placement].map(([worker, tasks]) => `Tasks on worker ${worker}: ${list(tasks)}`)
}
