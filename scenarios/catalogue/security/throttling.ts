import { defineScenario, type Cluster } from '../../chaos/index.ts'
import { verify } from '../lib/program-checks.ts'
import { SecuredClients, TOPIC, TOPICS } from './secured-clients.ts'

const QUOTA_BYTES_PER_SECOND = 100_000
const RECORD_BYTES = 20_000
const RECORDS = 20
const WINDOW_SECONDS = 2
/** One window may pass as a burst, and the last record is not followed by a wait. */
const LEAST_SECONDS = ((RECORDS - 1) * RECORD_BYTES) / QUOTA_BYTES_PER_SECOND - WINDOW_SECONDS
const USERS = ['bulk', 'shop']

export default defineScenario({
  cluster: {
    security: { users: { bulk: 'bulk-secret', shop: 'shop-secret' } },
    // The default of 11 samples would allow a burst of ten seconds.
    properties: { 'quota.window.num': WINDOW_SECONDS },
  },
  topics: TOPICS,
  setup: (k) => ({ clients: new SecuredClients(k), seconds: new Map<string, number>() }),
  app: async (_, { state }) => {
    await Promise.all(USERS.map((user) => state.clients.connectProducer(user)))
  },
  faults: [
    {
      name: `User bulk gets a quota of ${QUOTA_BYTES_PER_SECOND / 1000} kB/s`,
      fault: async (k, { state, log, nowMs }) => {
        const quota = new Map([['producer_byte_rate', QUOTA_BYTES_PER_SECOND]])
        await k.admin.quotas.alter(new Map([['user', 'bulk']]), quota)
        const produce = async (user: string): Promise<void> => {
          const startMs = nowMs()
          for (let sent = 0; sent < RECORDS; sent += 1) {
            await state.clients.send(user, Buffer.alloc(RECORD_BYTES))
          }
          const seconds = (nowMs() - startMs) / 1000
          state.seconds.set(user, seconds)
          log(
            `User ${user} produced ${(RECORDS * RECORD_BYTES) / 1000} kB in ${seconds.toFixed(2)} s`,
          )
        }
        await Promise.all(USERS.map(produce))
      },
    },
  ],
  expect: [
    {
      name: 'the user with the quota is throttled',
      check: (k) => verifyThrottled(k, 'bulk', true),
    },
    {
      name: 'it takes as long as the quota requires',
      check: (_, { state }) => {
        const seconds = state.seconds.get('bulk') ?? 0
        const detail = `${seconds.toFixed(2)} s, at least ${LEAST_SECONDS.toFixed(2)} s`
        return verify(seconds >= LEAST_SECONDS, detail)
      },
    },
    { name: 'the other user is not throttled', check: (k) => verifyThrottled(k, 'shop', false) },
    {
      name: 'every record is written',
      check: async (k) => {
        const { length } = await k.read(TOPIC)
        return verify(length === USERS.length * RECORDS, `${length} records`)
      },
    },
  ],
  teardown: (_, { state }) => state.clients.disconnect(),
})

async function verifyThrottled(k: Cluster, clientId: string, isExpected: boolean): Promise<string> {
  const requests = await k.requests({ api: 'Produce', clientId })
  const { length } = requests.filter(({ throttleTimeMs = 0 }) => throttleTimeMs > 0)
  return verify(length > 0 === isExpected, `${length} of ${RECORDS} requests`)
}
