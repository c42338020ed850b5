import { AlterOperation, ConfigResourceType } from '../../src/client/index.ts'
import { count, defineLesson, type Configs, type LessonEnvironment } from './index.ts'

const TOPIC = 'jobs'
const GROUP = 'printers'
const VIEW = ['flow', GROUP] as const
const MEMBERS = ['printer-1', 'printer-2', 'printer-3']
const PRINT_MS = 4000
/** A member fails at once on this job. */
const BAD_JOB = 'jam'
/** The first member that gets this job crashes. */
const FATAL_JOB = 'boom'
const REDELIVERED = 'Another member gets it'
const LOST = 'It is lost'

interface Delivery {
  readonly member: string
  readonly job: string
  readonly number: number
}

export const shareGroupsLesson = defineLesson({
  name: 'share-groups',
  title: 'Share groups',
  summary: 'Several consumers on one partition, with an acknowledgement for each record',
  settings: {
    printers: {
      'group.id': GROUP,
      'share.acknowledgement.mode': ['explicit', 'implicit'],
      'max.poll.records': '1',
    },
  },
  async prepare(env, { printers: configs }) {
    await env.createTopic(TOPIC, { replicas: 1 })
    const deliveries = await startGroup(env, configs)
    const producer = env.client('office').producer()
    /** Sends the jobs, and returns their deliveries once the group has finished with them. */
    const run = async (jobs: readonly string[]): Promise<readonly Delivery[]> => {
      for (const job of jobs) {
        await env.step(`The office sends the job ${job}`)
        await env.send(producer, TOPIC, [{ key: job, value: 'print' }])
      }
      // A record counts as lag until it is accepted or archived.
      await env.until(
        'the group to finish',
        async () => (await env.admin.shareGroups.offsets(GROUP))[0]?.lag === 0,
      )
      return deliveries.filter(({ job }) => jobs.includes(job))
    }
    const mode = configs['share.acknowledgement.mode']
    return [
      {
        context:
          'Three printers in a share group read a topic with one partition. Three jobs will arrive, and each takes 4 seconds to print.',
        question: 'How many printers get a job?',
        choices: ['1 printer', '2 printers', '3 printers'],
        action: 'Send three jobs',
        view: VIEW,
        explanation:
          'The leader locks each record for the member that fetched it, and gives the next record to another member. A share group can have more active members than partitions, but it does not process records in order.',
        act: async () => {
          const delivered = await run(['memo', 'map', 'menu'])
          const members = new Set(delivered.map(({ member }) => member))
          return { answer: count(members.size, 'printer'), facts: delivered.map(describe) }
        },
      },
      {
        context: `The next job fails on every printer. In \`explicit\` mode a member releases such a record, and in \`implicit\` mode its next poll accepts it. These members use \`${mode}\`.`,
        question: 'How often is the job delivered?',
        choices: ['1 time', '3 times', '5 times', 'Forever'],
        action: 'Send a job that fails',
        view: VIEW,
        explanation:
          'A released record is delivered again, until it reaches `group.share.delivery.count.limit`, which is 5 by default. The broker then archives it, so one bad record cannot block the group. An accepted record is never delivered again.',
        act: async () => {
          const delivered = await run([BAD_JOB])
          return { answer: count(delivered.length, 'time'), facts: delivered.map(describe) }
        },
      },
      {
        context: 'The printer that gets the next job will crash before it acknowledges the job.',
        question: 'What happens to the job?',
        choices: [LOST, REDELIVERED],
        action: 'Send a job, and crash its printer',
        view: VIEW,
        explanation:
          "The broker releases a member's records when its connection closes, or at the latest when their locks expire. Delivery is at least once: the crashed member may already have done the work.",
        act: async () => {
          const delivered = await run([FATAL_JOB])
          return {
            answer: delivered.length > 1 ? REDELIVERED : LOST,
            facts: delivered.map(describe),
          }
        },
      },
    ]
  },
})

/** Returns a list to which the members add every delivery. */
async function startGroup(env: LessonEnvironment, configs: Configs): Promise<readonly Delivery[]> {
  await env.admin.configs.alter({ type: ConfigResourceType.GROUP, name: GROUP }, [
    { name: 'share.auto.offset.reset', operation: AlterOperation.SET, value: 'earliest' },
  ])
  const deliveries: Delivery[] = []
  for (const member of MEMBERS) {
    const client = env.client(member)
    const consumer = client.shareConsumer(configs)
    consumer.subscribe([TOPIC])
    client.loop(async () => {
      for (const record of await consumer.poll(1000)) {
        const job = String(record.key)
        deliveries.push({ member, job, number: record.deliveryCount })
        if (job === FATAL_JOB && record.deliveryCount === 1) return client.kill()
        await env.sleep(job === BAD_JOB ? 0 : PRINT_MS)
        if (configs['share.acknowledgement.mode'] !== 'explicit') continue
        consumer.acknowledge(record, job === BAD_JOB ? 'release' : 'accept')
      }
    })
  }
  await env.until('the printers to join the group', async () => {
    const group = await env.admin.shareGroups.describe(GROUP).catch(() => null)
    const ready = group?.members.filter(({ partitions }) => partitions.length > 0) ?? []
    return ready.length === MEMBERS.length
  })
  return deliveries
}

function describe({ member, job, number }: Delivery): string {
  return `${member} got ${job} (delivery ${number})`
}
