import type { PartitionLag } from '../../src/client/index.ts'
import { keyed } from './api/records.ts'
import { count, defineLesson, type Observation } from './index.ts'

const TOPIC = 'orders'
const GROUP = 'billing'
/** Twice the default `fetch.max.wait.ms`. */
const LAST_FETCH_MS = 1000
const LAG = {
  question: 'What is the lag afterwards?',
  choices: ['0 records', '4 records', '6 records'],
  view: ['flow', TOPIC],
} as const

export const lagLesson = defineLesson({
  name: 'lag',
  title: 'Consumer lag',
  summary: 'What lag measures, and what reduces it',
  settings: {
    'billing-1': {
      'enable.auto.commit': ['false', 'true'],
      'auto.commit.interval.ms': '1000',
      'group.id': GROUP,
      'auto.offset.reset': 'earliest',
    },
  },
  async prepare(env, settings) {
    await env.createTopic(TOPIC, { replicas: 1 })
    const shop = env.client('shop').producer()
    await env.send(shop, TOPIC, keyed('ord', 1, 2))
    const configs = settings['billing-1']
    const running = env.client('billing-1').consume(TOPIC, configs)
    const { consumer, records } = running
    await env.caughtUp(running)
    await consumer.commitSync()
    consumer.pause(consumer.assignment())
    // A pending Fetch would still carry new records to the paused consumer.
    await env.sleep(LAST_FETCH_MS)
    const readLag = async (): Promise<PartitionLag | undefined> =>
      (await env.admin.consumerGroups.lag(GROUP)).get(`${TOPIC}-0`)
    const measureLag = async (): Promise<Observation> => {
      const found = await readLag()
      const lag = found?.lag ?? null
      return {
        answer: lag === null ? 'Unknown' : count(lag, 'record'),
        facts: [
          `End offset: ${found?.end ?? 'unknown'}`,
          `Committed offset: ${found?.committed?.offset ?? 'none'}`,
          `The consumer has processed ${count(records.length, 'record')}.`,
        ],
      }
    }
    return [
      {
        ...LAG,
        context:
          'The consumer in `billing` has processed and committed two records, and is now paused. `shop` will send four more.',
        action: 'Send four records',
        explanation:
          "Lag is the end offset of the partition's readable records minus the group's committed offset. Producers do not wait for consumers, so a slow consumer shows up only as growing lag.",
        act: async () => {
          for (const record of keyed('ord', 3, 6)) await env.send(shop, TOPIC, [record])
          return measureLag()
        },
      },
      {
        ...LAG,
        context: `The consumer will resume and process every record. It has \`enable.auto.commit=${configs['enable.auto.commit']}\`, and the application does not call \`commitSync\` yet.`,
        action: 'Resume the consumer',
        explanation:
          'Brokers know only the committed offset, not what a consumer has processed. After a crash, the replacement processes all uncommitted records again. With `enable.auto.commit=true`, the consumer commits its position every `auto.commit.interval.ms` by itself.',
        act: async () => {
          consumer.resume(consumer.assignment())
          await env.caughtUp(running)
          if (configs['enable.auto.commit'] === 'true') {
            await env.until('the automatic commit', async () => (await readLag())?.lag === 0)
          }
          return measureLag()
        },
      },
      {
        ...LAG,
        context:
          "The application will now call `commitSync`, which commits the consumer's position.",
        action: 'Commit',
        explanation:
          'Lag drops whenever a commit moves the offset forward, so a healthy group has a sawtooth lag chart. A lag that keeps growing is a better alarm signal than any single value.',
        act: async () => {
          await env.during('the commit', () => consumer.commitSync())
          return measureLag()
        },
      },
    ]
  },
})
