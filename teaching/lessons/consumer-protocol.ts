import { count, defineLesson, list, type RunningConsumer } from './index.ts'

const TOPIC = 'orders'
const GROUP = 'billing'
const PARTITIONS = 3
const VIEW = ['flow', GROUP] as const

export const consumerProtocolLesson = defineLesson({
  name: 'consumer-protocol',
  title: 'Rebalances with KIP-848',
  summary: 'How the consumer protocol moves partitions without stopping the group',
  settings: { consumer: { 'group.id': GROUP, 'group.protocol': ['consumer', 'classic'] } },
  async prepare(env, settings) {
    await env.createTopic(TOPIC, { partitions: PARTITIONS, replicas: 1 })
    const members = new Map<string, RunningConsumer>()
    /** The partitions that each member gave up in the last rebalance. */
    const revoked = new Map<string, readonly number[]>()
    const join = async (name: string): Promise<void> => {
      revoked.clear()
      const member = env.client(name).consume(TOPIC, settings.consumer, {
        onRevoked: (partitions) => {
          const numbers = partitions.map(({ partition }) => partition)
          if (numbers.length > 0) revoked.set(name, [...(revoked.get(name) ?? []), ...numbers])
        },
      })
      members.set(name, member)
      await env.until('the group to rebalance', () => {
        const sizes = [...members.values()].map(({ consumer }) => consumer.assignment().length)
        return !sizes.includes(0) && sizes.reduce((sum, size) => sum + size) === PARTITIONS
      })
    }
    const describe = (): readonly string[] =>
      [...members].map(([name, { consumer }]) => {
        const owned = consumer.assignment().map(({ partition }) => partition)
        return `${name} gave up ${namesOf(revoked.get(name) ?? [])}, and has ${namesOf(owned)}.`
      })
    await join('consumer-1')
    const protocol = `\`group.protocol=${settings.consumer['group.protocol']}\``
    return [
      {
        context: `Kafka has two protocols for consumer groups: \`classic\`, and \`consumer\` from KIP-848. This group uses ${protocol}. Its only member has all three partitions, and a second member will join.`,
        question: 'How many partitions does the first member give up during the rebalance?',
        choices: ['0 partitions', '1 partition', '3 partitions'],
        action: 'Start a second consumer',
        view: VIEW,
        explanation:
          'With `consumer`, the coordinator computes the assignment, and revokes only the partitions that move. With `classic` and its default assignor, every member first gives up all partitions, and one of the members computes the assignment.',
        act: async () => {
          await join('consumer-2')
          const given = revoked.get('consumer-1') ?? []
          return { answer: count(given.length, 'partition'), facts: describe() }
        },
      },
      {
        context: 'One member has two partitions, and the other has one. A third member will join.',
        question: 'How many of the two members have to give up a partition?',
        choices: ['0 members', '1 member', '2 members'],
        action: 'Start a third consumer',
        view: VIEW,
        explanation:
          'With `consumer`, a member whose partitions stay does not notice the rebalance and keeps reading. With `classic`, all members must rejoin before any gets its new assignment, so the slowest one delays the whole group.',
        act: async () => {
          await join('consumer-3')
          return { answer: count(revoked.size, 'member'), facts: describe() }
        },
      },
    ]
  },
})

function namesOf(partitions: readonly number[]): string {
  return partitions.length === 0 ? 'nothing' : list(partitions.map((each) => `${TOPIC}-${each}`))
}
