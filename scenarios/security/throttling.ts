import type { Play } from '../lib/scenario.ts'
import { onSecuredStage, TOPIC } from './secured-stage.ts'

const QUOTA_BYTES_PER_SECOND = 100_000
const RECORD_BYTES = 20_000
const RECORDS = 20
const WINDOW_SECONDS = 2

const options = {
  security: { users: { bulk: 'bulk-secret', shop: 'shop-secret' } },
  // The default of 11 samples would allow a burst of ten seconds.
  properties: { 'quota.window.num': WINDOW_SECONDS },
} as const

export const playThrottling: Play = onSecuredStage('throttling', options, async (stage) => {
  const { k, story } = stage
  const quota = new Map([['producer_byte_rate', QUOTA_BYTES_PER_SECOND]])
  await k.admin.quotas.alter(new Map([['user', 'bulk']]), quota)
  story.log(`User bulk gets a quota of ${QUOTA_BYTES_PER_SECOND / 1000} kB/s`, 'fault')
  const produce = async (user: string): Promise<number> => {
    const producer = await stage.producer(user)
    const startMs = story.nowMs()
    for (let sent = 0; sent < RECORDS; sent += 1)
      await stage.send(producer, Buffer.alloc(RECORD_BYTES))
    const seconds = (story.nowMs() - startMs) / 1000
    story.log(
      `User ${user} produced ${(RECORDS * RECORD_BYTES) / 1000} kB in ${seconds.toFixed(2)} s`,
    )
    return seconds
  }
  const [bulkSeconds] = await Promise.all([produce('bulk'), produce('shop')])

  const throttlesOf = async (clientId: string): Promise<number> =>
    (await k.requests({ api: 'Produce', clientId })).filter(
      ({ throttleTimeMs = 0 }) => throttleTimeMs > 0,
    ).length
  const [bulk, shop] = [await throttlesOf('bulk'), await throttlesOf('shop')]
  stage.check('the user with the quota is throttled', bulk > 0, `${bulk} of ${RECORDS} requests`)
  // One window may pass as a burst, and the last record is not followed by a wait.
  const leastSeconds = ((RECORDS - 1) * RECORD_BYTES) / QUOTA_BYTES_PER_SECOND - WINDOW_SECONDS
  const took = `${bulkSeconds.toFixed(2)} s, at least ${leastSeconds.toFixed(2)} s`
  stage.check('it takes as long as the quota requires', bulkSeconds >= leastSeconds, took)
  stage.check('the other user is not throttled', shop === 0, `${shop} of ${RECORDS} requests`)
  const { length } = await k.read(TOPIC)
  stage.check('every record is written', length === 2 * RECORDS, `${length} records`)
})
