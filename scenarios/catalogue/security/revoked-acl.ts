import { defineScenario } from '../../chaos/index.ts'
import type { Acl } from '../../../fixture/index.ts'
import { until } from '../../../src/real/until.ts'
import { verify } from '../lib/program-checks.ts'
import { SecuredClients, TOPIC, TOPICS, verifyTopicHas } from './secured-clients.ts'

const GROUP = 'billing'
const WRITE: Acl = { user: 'shop', allow: 'WRITE', topic: TOPIC }
const READ: Acl = { user: 'billing', allow: 'READ', topic: TOPIC }
const TIMEOUT = { timeoutMs: 30_000 }

interface State {
  readonly clients: SecuredClients
  readonly consumed: string[]
  sendError: string | null
  fetchError: string | null
}

export default defineScenario({
  cluster: {
    security: {
      users: { shop: 'shop-secret', billing: 'billing-secret' },
      acls: [
        WRITE,
        READ,
        { user: '*', allow: 'DESCRIBE', topic: TOPIC },
        { user: 'billing', allow: 'READ', group: GROUP },
      ],
    },
  },
  topics: TOPICS,
  setup: (k): State => ({
    clients: new SecuredClients(k),
    consumed: [],
    sendError: null,
    fetchError: null,
  }),
  app: (_, { state }) => consume(state),
  ready: async (k, { state, log }) => {
    await state.clients.send('shop', 'before')
    await k.until.lag(GROUP, 0, TIMEOUT)
    log('User shop produced a record, and user billing consumed it')
  },
  faults: [
    {
      name: 'WRITE is revoked from shop, and READ from billing',
      for: 0,
      fault: async (k, { state, log }) => {
        await k.acls.remove([WRITE, READ])
        state.sendError = await state.clients.send('shop', 'denied')
        // If the consumer is not rejected, a check says so.
        await until({ what: 'the consumer to fail', ...TIMEOUT }, () => state.fetchError).catch(
          () => undefined,
        )
        for (const { message } of await k.acls.denials()) log(message)
        return async () => {
          await k.acls.add([WRITE, READ])
          log('Both ACLs are restored, and the consumer is restarted')
          await state.clients.send('shop', 'after')
          await consume(state)
        }
      },
    },
  ],
  settle: (k) => k.until.lag(GROUP, 0, TIMEOUT),
  expect: [
    {
      name: 'the connected producer is rejected',
      check: (_, { state }) => verifyDenied(state.sendError),
    },
    {
      name: 'the connected consumer is rejected',
      check: (_, { state }) => verifyDenied(state.fetchError),
    },
    {
      name: 'only the revoked operations are denied',
      check: async (k) => {
        const denials = await k.acls.denials()
        const names = denials.map(({ principal, operation }) => `${principal} ${operation}`)
        const denied = [...new Set(names)].sort().join(', ')
        return verify(denied === 'User:billing READ, User:shop WRITE', denied)
      },
    },
    {
      name: 'the denied record was not written',
      check: (k) => verifyTopicHas(k, ['before', 'after']),
    },
    {
      name: 'the group resumes at its committed offset',
      check: (_, { state: { consumed } }) =>
        verify(consumed.join() === 'before,after', consumed.join(', ')),
    },
  ],
  teardown: (_, { state }) => state.clients.disconnect(),
})

async function consume(state: State): Promise<void> {
  const retry = {
    retries: 10,
    initialRetryTime: 30,
    restartOnFailure: async (): Promise<boolean> => false,
  }
  const options = { groupId: GROUP, maxWaitTimeInMs: 100, retry }
  const consumer = state.clients.kafka('billing').consumer(options)
  consumer.on(consumer.events.CRASH, ({ payload }) => (state.fetchError ??= payload.error.message))
  await state.clients.connect(consumer)
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message }) => void state.consumed.push(String(message.value)),
  })
}

function verifyDenied(error: string | null): string {
  return verify(/Not authorized/.test(error ?? ''), error ?? 'no error')
}
