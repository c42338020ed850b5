import type { Play } from '../lib/scenario.ts'
import { onSecuredStage } from './secured-stage.ts'

const options = {
  clock: 'virtual',
  security: { mechanisms: ['OAUTHBEARER'] },
} as const

export const playExpiredToken: Play = onSecuredStage('expired-token', options, async (stage) => {
  const { k, story } = stage
  const newToken = (user: string): string => k.token(user, { expiresIn: '5m' })
  const connect = (user: string, token: () => string) =>
    stage.producer(user, {
      sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: token() }) },
    })
  const cached = newToken('caching')
  const caching = await connect('caching', () => cached)
  const refreshing = await connect('refreshing', () => newToken('refreshing'))
  await stage.send(caching, 'caching 1')
  await stage.send(refreshing, 'refreshing 1')
  story.log('Two producers logged in with tokens for 5 minutes, and each produced a record')

  await k.clock.advance('6m')
  story.log("The brokers' clock advances by 6 minutes", 'fault')
  const staleError = await stage.send(caching, 'caching 2')
  story.log(`The producer that reuses its token failed: ${staleError}`)
  const freshError = await stage.send(refreshing, 'refreshing 2')
  story.log(
    `The producer that gets a new token ${freshError === null ? 'logged in again' : 'failed'}`,
  )

  const expired = new Set(
    k.events({ kind: 'connection.session-expired' }).map(({ fields }) => fields.user),
  )
  stage.check(
    'the brokers close both expired sessions',
    expired.size === 2,
    [...expired].join(', '),
  )
  // kafkajs does not read the broker's rejection, so its own error names only the SASL state.
  const reasons = k.events({ kind: 'authentication.failed' }).map(({ fields }) => fields.reason)
  const reason = reasons.find((each) => /expir/i.test(each))
  stage.check(
    'the expired token is rejected',
    staleError !== null && reason !== undefined,
    reason ?? reasons.join(', '),
  )
  stage.check('a new token is accepted', freshError === null, freshError ?? 'acknowledged')
  const written = ['caching 1', 'refreshing 1', 'refreshing 2']
  await stage.checkTopicHas('nothing is written in an expired session', written)
})
