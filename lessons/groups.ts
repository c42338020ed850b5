import type { ConsumerGroupDescription } from '../src/client/index.ts'
import { SESSION_TIMEOUT_MS, type AppClient } from '../launch/app-client.ts'
import type { Round } from './runner/lesson.ts'
import { count, list, numbered } from './api/phrases.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const TOPIC = 'orders'
const GROUP = 'billing'
const PARTITIONS = 3

type Members = ConsumerGroupDescription['members']

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  await env.createTopic(TOPIC, { partitions: PARTITIONS })
  const running = new Map<string, AppClient>()
  const join = async (names: readonly string[]): Promise<Members> => {
    const joining = names.map((name) => {
      const client = env.client(name)
      running.set(name, client)
      return client.consumer({ group: GROUP, topic: TOPIC })
    })
    await env.during('the consumers to join', () => Promise.all(joining))
    return stableMembers(env, running)
  }
  await join(['consumer-1'])
  return [
    {
      context:
        'Consumers with the same group ID share the work of reading a topic. The group `billing` has one member, which reads all three partitions of `orders`. Three more members will join.',
      question: 'How many of the four members get a partition?',
      choices: ['1 member', '3 members', '4 members'],
      action: 'Start three more consumers',
      view: ['groups', GROUP],
      explanation:
        'When the membership changes, the group rebalances: it assigns each partition to exactly one member. The partition count therefore limits the parallelism of a group, and extra members are idle.',
      act: async () => {
        const members = await join(numbered('consumer', 2, 4))
        return { answer: count(busy(members).length, 'member'), facts: describe(members) }
      },
    },
    {
      context: `Members send heartbeats to the group's coordinator, which is a broker. One of the busy members will crash without leaving the group. Its session timeout is ${SESSION_TIMEOUT_MS / 1000} seconds.`,
      question: 'How many members have a partition after the timeout?',
      choices: ['0 members', '2 members', '3 members'],
      action: 'Kill a busy consumer',
      view: ['groups', GROUP],
      explanation:
        'Until the session times out, no member reads the partition of the crashed member. The coordinator then removes that member and starts a rebalance, so an idle member serves as a standby.',
      act: async () => {
        const victim =
          busy(await stableMembers(env, running)).find(({ clientId }) => running.has(clientId))
            ?.clientId ?? ''
        running.get(victim)?.kill()
        running.delete(victim)
        await env.until(`the session of ${victim} to time out`, async () => {
          const { members } = await env.k.admin.groups.describe(GROUP)
          return members.every(({ clientId }) => clientId !== victim)
        })
        const members = await stableMembers(env, running)
        return {
          answer: count(busy(members).length, 'member'),
          facts: [`${victim} was removed from the group.`, ...describe(members)],
        }
      },
    },
  ]
}

function stableMembers(
  env: LessonEnvironment,
  running: ReadonlyMap<string, AppClient>,
): Promise<Members> {
  return env.until('the group to rebalance', async () => {
    const { state, members } = await env.k.admin.consumerGroups.describe(GROUP)
    const joined = new Set(members.map(({ clientId }) => clientId))
    const isComplete = state === 'Stable' && [...running.keys()].every((name) => joined.has(name))
    return isComplete && members.toSorted((a, b) => a.clientId.localeCompare(b.clientId))
  })
}

function busy(members: Members): Members {
  return members.filter(({ partitions }) => partitions.length > 0)
}

function describe(members: Members): readonly string[] {
  return members.map(({ clientId, partitions }) => {
    const numbers = partitions.map(({ partition }) => partition)
    return `${clientId}: ${numbers.length === 0 ? 'idle' : `partition ${list(numbers)}`}`
  })
}
