import type { Round } from './runner/lesson.ts'
import { count, list, numbered } from './api/phrases.ts'
import { replicated, stallFollowers, startBroker } from './runner/replication.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const TOPIC = 'orders'
const TRUNCATED = 'The old leader deletes them'
const RECOVERED = 'They become readable again'

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  await env.createTopic(TOPIC, { configs: { 'min.insync.replicas': '2' } })
  await env.produce(TOPIC, numbered('safe', 1, 3))
  let oldLeader = -1
  return [
    {
      context:
        'Three records were written with `acks=all`. Next, the followers stall, the leader acknowledges two more records with `acks=1`, and then it crashes.',
      question: 'How many records can a consumer read after the failover?',
      choices: ['0 records', '3 records', '5 records'],
      action: 'Send, then kill the leader',
      view: ['cluster', TOPIC],
      explanation:
        'The controller elects a new leader from the in-sync replicas, which have every record that was acknowledged with `acks=all`. Records that only the old leader had are lost, although `acks=1` reported success.',
      act: async () => {
        oldLeader = await crashLeader(env)
        const { leader, leaderEpoch } = await env.partition(
          TOPIC,
          'the controller to elect a new leader',
          (found) => found.leader !== oldLeader && found.log.highWatermark === found.log.end,
        )
        const values = await readValues(env)
        return {
          answer: count(values.length, 'record'),
          facts: [
            `Broker ${leader} replaced broker ${oldLeader} in leader epoch ${leaderEpoch}.`,
            `Readable records: ${list(values)}`,
          ],
        }
      },
    },
    {
      context:
        'The old leader still has the two `acks=1` records in its log. The new leader will accept one more record, and then the old leader returns as a follower.',
      question: 'What happens to those two records?',
      choices: [RECOVERED, TRUNCATED],
      action: 'Send, then start the old leader',
      view: ['cluster', TOPIC],
      explanation:
        "Each election starts a new leader epoch. A returning replica uses the epochs to find where its log diverges from the leader's, truncates it there, and fetches the rest. All replicas end up with the same log.",
      act: async () => {
        await env.produce(TOPIC, ['new-1'])
        await startBroker(env, oldLeader)
        await replicated(env, TOPIC)
        const values = await readValues(env)
        const truncations = env.k
          .events({ kind: 'replica.truncated', broker: oldLeader })
          .filter(({ fields }) => fields.topic === TOPIC && fields.to < fields.from)
          .map(
            ({ fields: { from, to } }) =>
              `Broker ${oldLeader} truncated its log from offset ${from} to ${to}.`,
          )
        const fate = truncations.length > 0 ? TRUNCATED : 'They stay on the old leader'
        return {
          answer: values.includes('risky-1') ? RECOVERED : fate,
          facts: [...truncations, `Readable records: ${list(values)}`],
        }
      },
    },
  ]
}

/** Kills the leader while it alone has two acknowledged records. Returns its ID. */
async function crashLeader(env: LessonEnvironment): Promise<number> {
  const partition = await env.partition(TOPIC)
  const producer = await env.client('hasty-shop').producer()
  const stall = await stallFollowers(env, partition)
  const messages = numbered('risky', 1, 2).map((value) => ({ value }))
  await producer.send({ topic: TOPIC, acks: 1, messages })
  // The dashboard shows the last state that it sampled before the crash.
  await env.partition(TOPIC, 'the leader to append', ({ log }) => log.end > partition.log.end)
  await env.k.broker(partition.leader).kill()
  stall.remove()
  return partition.leader
}

async function readValues(env: LessonEnvironment): Promise<readonly (string | null)[]> {
  return (await env.k.read(TOPIC)).map(({ value }) => value)
}
