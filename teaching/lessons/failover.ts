import type { Producer } from '../../src/client/index.ts'
import { keyed } from './api/records.ts'
import { count, defineLesson, list, type LessonEnvironment } from './index.ts'

const TOPIC = 'orders'
const TRUNCATED = 'It deletes them from its log'
const RECOVERED = 'It passes them on to the new leader'

export const failoverLesson = defineLesson({
  name: 'failover',
  title: 'Leader failover',
  summary: 'Which records survive a crash, and why the old leader truncates',
  settings: {
    'hasty-shop': { acks: ['1', '0', 'all'] },
    shop: { acks: 'all' },
    topic: { 'min.insync.replicas': '2' },
  },
  async prepare(env, settings) {
    let { leader: oldLeader } = await env.createTopic(TOPIC, { configs: settings.topic })
    const shop = env.client('shop').producer(settings.shop)
    const hasty = env.client('hasty-shop').producer(settings['hasty-shop'])
    const { acks } = settings['hasty-shop']
    await Promise.all([env.send(shop, TOPIC, keyed('safe', 1, 3)), hasty.partitionsFor(TOPIC)])
    await env.replicated(TOPIC)
    env.showReader(TOPIC)
    return [
      {
        context: `\`shop\` has written three records with \`acks=all\`. Next, the followers stall, and \`hasty-shop\` sends \`risk-1\` and \`risk-2\` with \`acks=${acks}\`. The leader appends both, and then it crashes.`,
        question: 'How many records can a consumer read after the failover?',
        choices: ['0 records', '3 records', '5 records'],
        action: 'Send, then kill the leader',
        view: ['flow', TOPIC],
        explanation:
          'The controller elects a new leader from the ISR. That broker lacks the records that only the old leader had. With `acks=0` or `acks=1`, the producer has already reported success, so they are lost. With `acks=all`, it is still waiting, and sends them again.',
        act: async () => {
          oldLeader = (await env.partition(TOPIC)).leader
          const report = await failOver(env, hasty, acks === 'all')
          const { leader } = await env.replicated(TOPIC)
          const keys = await readKeys(env)
          return {
            answer: count(keys.length, 'record'),
            facts: [
              report,
              `Broker ${leader} replaced broker ${oldLeader} as the leader.`,
              `Readable records: ${list(keys)}`,
            ],
          }
        },
      },
      {
        context:
          'The old leader still has the two records that it appended just before the crash. The new leader will accept `new-1` in a new leader epoch, and then the old leader returns as a follower.',
        question: 'What does the old leader do with those two records?',
        choices: [RECOVERED, TRUNCATED],
        action: 'Send, then start the old leader',
        view: ['flow', TOPIC],
        explanation:
          "A returning replica uses the leader epochs to find where its log diverges from the leader's, truncates it there, and fetches the rest. All replicas end up with the same log.",
        act: async () => {
          await env.send(shop, TOPIC, keyed('new', 1, 1))
          await env.step('The old leader returns')
          await env.start(oldLeader)
          await env.replicated(TOPIC)
          const keys = await readKeys(env)
          const truncations = env
            .events('replica.truncated')
            .filter(({ node, fields }) => node === oldLeader && fields.topic === TOPIC)
            .filter(({ fields }) => fields.to < fields.from)
            .map(
              ({ fields: { from, to } }) =>
                `Broker ${oldLeader} truncated its log from offset ${from} to ${to}.`,
            )
          const fate = keys.includes('risk-1') ? RECOVERED : 'It keeps them'
          return {
            answer: truncations.length > 0 ? TRUNCATED : fate,
            facts: [...truncations, `Readable records: ${list(keys)}`],
          }
        },
      },
    ]
  },
})

/** Kills the leader while it alone has two records. Returns what the producer reported. */
async function failOver(
  env: LessonEnvironment,
  hasty: Producer,
  needsFollowers: boolean,
): Promise<string> {
  const before = await env.replicated(TOPIC)
  const stall = await env.stallFollowers(TOPIC)
  let successes = 0
  const sent = Promise.all(
    keyed('risk', 1, 2).map(async (record) => {
      if ((await env.trySend(hasty, TOPIC, record)) === null) successes += 1
    }),
  )
  await env.partition(TOPIC, 'the leader to append', ({ log }) => log.end >= before.log.end + 2)
  if (!needsFollowers) await sent
  await env.step('Only the leader has risk-1 and risk-2')
  const early = successes
  await env.kill(before.leader)
  stall.remove()
  const what = 'the controller to elect a new leader'
  await env.partition(TOPIC, what, ({ leader }) => leader !== before.leader)
  await sent
  return `\`hasty-shop\` reported success for ${count(early, 'record')} before the crash, and for ${successes - early} after it.`
}

async function readKeys(env: LessonEnvironment): Promise<readonly (string | null)[]> {
  return (await env.read(TOPIC)).map(({ key }) => key)
}
