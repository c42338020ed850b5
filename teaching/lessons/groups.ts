import { hasErrorCode } from '../../src/base/errors.ts'
import type { ConsumerGroupDescription } from '../../src/client/index.ts'
import { numbered } from './api/phrases.ts'
import { count, defineLesson, list, type LessonEnvironment, type Observation } from './index.ts'

const TOPIC = 'orders'
const GROUP = 'billing'
const CUSTOMERS = ['alice', 'bob', 'carol']

type Members = ConsumerGroupDescription['members']

export const groupsLesson = defineLesson({
  name: 'groups',
  title: 'Consumer groups',
  summary: 'How members share partitions, and why extra members are idle',
  settings: {
    consumers: {
      'session.timeout.ms': ['6000', '12000'],
      'heartbeat.interval.ms': '1000',
      'group.id': GROUP,
      'auto.offset.reset': 'earliest',
    },
  },
  async prepare(env, settings) {
    await env.createTopic(TOPIC, { partitions: CUSTOMERS.length, replicas: 1 })
    const shop = env.client('shop').producer()
    const running = new Set<string>()
    let received = 0
    const join = (name: string): void => {
      running.add(name)
      env.client(name).consume(TOPIC, settings.consumers, {
        onRecord: (_, consumer) => {
          received += 1
          consumer.commitAsync()
        },
      })
    }
    /** Waits for the assignment, and shows it with a record for each partition. */
    const observe = async (): Promise<Observation> => {
      const members = await stableMembers(env, running)
      await env.step('shop sends an order to each partition')
      const expected = received + CUSTOMERS.length
      const orders = CUSTOMERS.map((key, partition) => ({ key, value: 'order', partition }))
      await env.send(shop, TOPIC, orders)
      await env.until('the members to receive the orders', () => received >= expected)
      return { answer: count(busy(members).length, 'member'), facts: members.map(describe) }
    }
    join('billing-1')
    await observe()
    return [
      {
        context:
          'The group `billing` has one member, which reads all three partitions of `orders`. Three more consumers will join with the same `group.id`.',
        question: 'How many of the four members get a partition?',
        choices: ['1 member', '3 members', '4 members'],
        action: 'Start three more consumers',
        view: ['flow', TOPIC],
        explanation:
          'When the membership changes, the group rebalances: it assigns each partition to exactly one member. The partition count therefore limits the parallelism of a group, and extra members are idle.',
        act: () => {
          for (const name of numbered(GROUP, 2, 4)) join(name)
          return observe()
        },
      },
      {
        context: `A busy member will crash, and its heartbeats to the coordinator stop. The session timeout is ${Number(settings.consumers['session.timeout.ms']) / 1000} seconds.`,
        question: 'How many members have a partition after the timeout?',
        choices: ['0 members', '2 members', '3 members'],
        action: 'Kill a busy consumer',
        view: ['flow', TOPIC],
        explanation:
          'Until the session times out, no member reads the partition of the crashed member. The coordinator then removes that member and starts a rebalance, so an idle member serves as a standby. A longer timeout tolerates longer pauses, but delays this recovery.',
        act: async () => {
          const members = await stableMembers(env, running)
          const victim =
            busy(members).find(({ clientId }) => running.has(clientId))?.clientId ?? 'billing-1'
          const killedMs = env.nowMs()
          env.client(victim).kill()
          running.delete(victim)
          await env.until(`the session of ${victim} to time out`, async () => {
            const group = await env.admin.groups.describe(GROUP)
            return group.members.every(({ clientId }) => clientId !== victim)
          })
          const seconds = Math.round((env.nowMs() - killedMs) / 1000)
          const { answer, facts } = await observe()
          const removal = `${victim} was removed about ${seconds} seconds after its crash.`
          return { answer, facts: [removal, ...facts] }
        },
      },
    ]
  },
})

function stableMembers(env: LessonEnvironment, running: ReadonlySet<string>): Promise<Members> {
  return env.until('the group to rebalance', async () => {
    const group = await env.admin.consumerGroups.describe(GROUP).catch((error: unknown) => {
      if (hasErrorCode(error, 'GROUP_ID_NOT_FOUND')) return null
      throw error
    })
    if (group?.state !== 'Stable') return null
    const joined = new Set(group.members.map(({ clientId }) => clientId))
    const isComplete = [...running].every((name) => joined.has(name))
    return isComplete && group.members.toSorted((a, b) => (a.clientId < b.clientId ? -1 : 1))
  })
}

function busy(members: Members): Members {
  return members.filter(({ partitions }) => partitions.length > 0)
}

function describe({ clientId, partitions }: Members[number]): string {
  const numbers = partitions.map(({ partition }) => partition)
  return `${clientId}: ${numbers.length === 0 ? 'idle' : `partition ${list(numbers)}`}`
}
