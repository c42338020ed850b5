import type { Admin } from '../../src/client/index.ts'
import { defineLesson, type LessonEnvironment, type LessonNode } from './index.ts'

const VIEW = ['flow', 'quorum'] as const
const CREATED = 'The topic is created'
const TIMES_OUT = 'The request times out'
const FOLLOWER = 'A follower'
const LEADER = 'The active controller again'

export const controllerLesson = defineLesson({
  name: 'controller',
  title: 'Controller elections',
  summary: 'How the KRaft quorum replaces its leader, and why it needs a majority',
  cluster: { controllers: 3 },
  settings: { admin: { 'default.api.timeout.ms': ['10000', '500'] } },
  async prepare(env, settings) {
    const admin = env.client('operator').admin(settings.admin)
    const first = await env.activeController()
    // A node that is down does not report its role.
    const ids = (await env.nodes())
      .filter(({ quorum }) => quorum?.isVoter === true)
      .map(({ id }) => id)
    const voters = async (): Promise<readonly LessonNode[]> =>
      (await env.nodes()).filter(({ id }) => ids.includes(id))
    const timeout = `${Number(settings.admin['default.api.timeout.ms']) / 1000} seconds`
    return [
      {
        context: `Node ${first.id}, the active controller of three, will crash. At once, an admin client requests a new topic, and waits up to ${timeout}.`,
        question: 'What does the admin client see?',
        choices: [CREATED, TIMES_OUT],
        action: 'Kill the controller, then create a topic',
        view: VIEW,
        explanation:
          'When their fetches from the leader fail, the other voters hold an election in a new epoch. Two votes out of three are a majority. Metadata changes wait meanwhile, so a client succeeds if its timeout outlasts the election.',
        act: async () => {
          await env.kill(first.id)
          const answer = await tryCreateTopic(env, admin, 'orders')
          const next = await env.activeController()
          const epochs = `epoch ${first.quorum?.epoch} to ${next.quorum?.epoch}`
          return { answer, facts: [`Node ${next.id} was elected; the quorum went from ${epochs}.`] }
        },
      },
      {
        context: `Node ${first.id} will start again. When it crashed, it was the active controller.`,
        question: 'Which role does it get?',
        choices: [LEADER, FOLLOWER],
        action: `Start node ${first.id}`,
        view: VIEW,
        explanation:
          'The returning voter learns of the newer epoch and its leader, and fetches the metadata that it has missed. A higher epoch always wins, so a former leader cannot overwrite newer decisions.',
        act: async () => {
          await env.start(first.id)
          const { quorum } = await env.until('the node to join the quorum', async () =>
            (await voters()).find((each) => each.id === first.id && hasJoined(each)),
          )
          const answer = quorum?.role === 'leader' ? LEADER : FOLLOWER
          return { answer, facts: (await voters()).map(describe) }
        },
      },
      {
        context:
          'Now both followers will crash. The active controller keeps running, and the admin client asks for another topic.',
        question: 'What does the admin client see?',
        choices: [CREATED, TIMES_OUT],
        action: 'Kill both followers, then create a topic',
        view: VIEW,
        explanation:
          'A metadata change takes effect only when a majority of the voters has stored it. A leader that no longer hears from a majority resigns. Three voters therefore tolerate one failure, and five tolerate two.',
        act: async () => {
          const { id: active } = await env.activeController()
          for (const id of ids) if (id !== active) await env.kill(id)
          const answer = await tryCreateTopic(env, admin, 'payments')
          return { answer, facts: (await voters()).map(describe) }
        },
      },
    ]
  },
})

function tryCreateTopic(env: LessonEnvironment, admin: Admin, name: string): Promise<string> {
  return env.during('the response to CreateTopics', () =>
    admin.createTopics([{ name, partitions: 1, replicationFactor: 1 }], { ifNotExists: true }).then(
      () => CREATED,
      (error: Error) => (error.name === 'TimeoutError' ? TIMES_OUT : error.message),
    ),
  )
}

function hasJoined({ process, quorum }: LessonNode): boolean {
  return process === 'running' && (quorum?.role === 'follower' || quorum?.role === 'leader')
}

function describe({ id, process, quorum }: LessonNode): string {
  const state = process === 'running' ? `${quorum?.role} in epoch ${quorum?.epoch}` : process
  return `Node ${id}: ${state}`
}
