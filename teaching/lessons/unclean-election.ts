import { count, defineLesson, list } from './index.ts'
import type { LessonEnvironment, LessonFault, Observation } from './index.ts'

const TOPIC = 'orders'
const VIEW = ['flow', TOPIC] as const
const ACKNOWLEDGED = 'Both are acknowledged'
const REJECTED = 'The leader rejects them'
const FOLLOWER_LEADS = 'The follower becomes the leader'
const OFFLINE = 'It has no leader'
/** More than twice `unclean.leader.election.interval.ms`. */
const ELECTION_WAIT_MS = 5000

export const uncleanElectionLesson = defineLesson({
  name: 'unclean-election',
  title: 'Unclean elections',
  summary: 'The choice between availability and acknowledged records',
  settings: {
    topic: { 'unclean.leader.election.enable': ['true', 'false'], 'min.insync.replicas': '1' },
    producer: { acks: 'all' },
  },
  async prepare(env, settings) {
    const { leader } = await env.createTopic(TOPIC, { replicas: 2, configs: settings.topic })
    const producer = env.client('shop').producer(settings.producer)
    await env.send(
      producer,
      TOPIC,
      ['old-1', 'old-2'].map((value) => ({ key: 'alice', value })),
    )
    await env.replicated(TOPIC)
    let stall: LessonFault | null = null
    return [
      {
        context:
          'This partition has two replicas, and both have two records. The follower will stall for good, and the shop then sends two more records with `acks=all`.',
        question: 'What happens to the new records?',
        choices: [ACKNOWLEDGED, REJECTED],
        action: 'Stall the follower, then send',
        view: VIEW,
        explanation:
          '`acks=all` waits for all in-sync replicas, and the stalled follower leaves the ISR after `replica.lag.time.max.ms`. With `min.insync.replicas=1`, the leader alone is enough, so an acknowledged record may have only one copy.',
        act: async () => {
          stall = await env.stallFollowers(TOPIC, 'The follower stalls')
          await env.step('The shop sends two more records')
          const errors: (string | null)[] = []
          for (const value of ['new-1', 'new-2']) {
            errors.push(await env.trySend(producer, TOPIC, { key: 'bob', value }))
          }
          const { isr } = await env.partition(TOPIC)
          return {
            answer: errors.every((error) => error === null) ? ACKNOWLEDGED : REJECTED,
            facts: [`ISR: ${list(isr)}`, `Errors: ${list(errors.filter((each) => each !== null))}`],
          }
        },
      },
      {
        context: `The leader, broker ${leader}, will crash. The only other replica is not in the ISR, and lacks two records. \`unclean.leader.election.enable\` is \`${settings.topic['unclean.leader.election.enable']}\`.`,
        question: 'What happens to the partition?',
        choices: [FOLLOWER_LEADS, OFFLINE],
        action: 'Kill the leader',
        view: VIEW,
        explanation:
          'An unclean election makes the partition available again. By default it is disabled, and the partition stays offline until a replica with all acknowledged records returns.',
        act: async () => {
          await env.kill(leader)
          stall?.remove()
          env.showReader(TOPIC)
          return observeElection(env, leader)
        },
      },
      {
        context: `Broker ${leader} will start again, with all four acknowledged records on its disk.`,
        question: 'How many records can a consumer read afterwards?',
        choices: ['0 records', '2 records', '4 records'],
        action: `Start broker ${leader}`,
        view: VIEW,
        explanation:
          "The current leader's log always wins. After an unclean election, the old leader truncates the records that the new one lacks, although they were acknowledged with `acks=all`. Without that election, it becomes the leader again and nothing is lost.",
        act: () => restartOldLeader(env, leader),
      },
    ]
  },
})

async function observeElection(env: LessonEnvironment, oldLeader: number): Promise<Observation> {
  const leaderNow = async (): Promise<number> => (await env.partitions(TOPIC))[0]?.leader ?? -1
  await env.until('the controller to notice', async () => (await leaderNow()) !== oldLeader)
  const deadlineMs = env.nowMs() + ELECTION_WAIT_MS
  await env.until('an election', async () => (await leaderNow()) >= 0 || env.nowMs() > deadlineMs)
  if ((await leaderNow()) < 0) {
    return { answer: OFFLINE, facts: ['No client can write to the partition or read from it.'] }
  }
  const { leader, leaderEpoch, log } = await env.partition(TOPIC)
  const fact = `Broker ${leader} leads in epoch ${leaderEpoch}, with ${count(log.end, 'record')}.`
  return { answer: FOLLOWER_LEADS, facts: [fact] }
}

async function restartOldLeader(env: LessonEnvironment, broker: number): Promise<Observation> {
  await env.start(broker)
  await env.replicated(TOPIC)
  const values = (await env.read(TOPIC)).map(({ value }) => value)
  const truncations = env
    .events('replica.truncated')
    .filter(({ fields }) => fields.topic === TOPIC && fields.to < fields.from)
    .map(({ node, fields }) => `Broker ${node} truncated its log to offset ${fields.to}.`)
  return {
    answer: count(values.length, 'record'),
    facts: [...truncations, `Readable records: ${list(values)}`],
  }
}
