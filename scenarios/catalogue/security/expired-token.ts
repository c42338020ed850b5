import { defineScenario } from '../../chaos/index.ts'
import { verify } from '../lib/program-checks.ts'
import { SecuredClients, TOPIC, TOPICS, verifyTopicHas } from './secured-clients.ts'

export default defineScenario({
  cluster: { clock: 'virtual', security: { mechanisms: ['OAUTHBEARER'] } },
  topics: TOPICS,
  setup: (k) => ({ clients: new SecuredClients(k), errors: new Map<string, string | null>() }),
  app: async ({ cluster }, { state: { clients }, log }) => {
    const newToken = (user: string): string => cluster.token(user, { expiresIn: '5m' })
    const cached = newToken('caching')
    const tokens = { caching: () => cached, refreshing: () => newToken('refreshing') }
    for (const [user, token] of Object.entries(tokens)) {
      const oauthBearerProvider = async (): Promise<{ value: string }> => ({ value: token() })
      await clients.connectProducer(user, {
        sasl: { mechanism: 'oauthbearer', oauthBearerProvider },
      })
      await clients.send(user, `${user} 1`)
    }
    log('Two producers logged in with tokens for 5 minutes, and each produced a record')
  },
  ready: (k) => k.read(TOPIC, { count: 2, timeoutMs: 30_000 }),
  faults: [
    {
      name: "The brokers' clock advances by 6 minutes",
      fault: async (k, { state: { clients, errors }, log }) => {
        await k.clock.advance('6m')
        const uses = { caching: 'reuses its token', refreshing: 'gets a new token' }
        for (const [user, use] of Object.entries(uses)) {
          const error = await clients.send(user, `${user} 2`)
          errors.set(user, error)
          log(`The producer that ${use} ${error === null ? 'logged in again' : `failed: ${error}`}`)
        }
      },
    },
  ],
  expect: [
    {
      name: 'the brokers close both expired sessions',
      check: (k) => {
        const events = k.events({ kind: 'connection.session-expired' })
        const users = new Set(events.map(({ fields }) => fields.user))
        return verify(users.size === 2, [...users].join(', '))
      },
    },
    {
      name: 'the expired token is rejected',
      check: (k, { state: { errors } }) => {
        // kafkajs does not read the broker's rejection, so its own error names only the SASL state.
        const failures = k.events({ kind: 'authentication.failed' })
        const reasons = failures.map(({ fields }) => fields.reason)
        const reason = failures.find(({ fields }) => fields.isExpired)?.fields.reason
        const isRejected = typeof errors.get('caching') === 'string' && reason !== undefined
        return verify(isRejected, reason ?? reasons.join(', '))
      },
    },
    {
      name: 'a new token is accepted',
      check: (_, { state: { errors } }) =>
        verify(errors.get('refreshing') === null, errors.get('refreshing') ?? 'acknowledged'),
    },
    {
      name: 'nothing is written in an expired session',
      check: (k) => verifyTopicHas(k, ['caching 1', 'refreshing 1', 'refreshing 2']),
    },
  ],
  teardown: (_, { state }) => state.clients.disconnect(),
})
