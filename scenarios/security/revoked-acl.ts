import type { Acl } from '../../fixture/index.ts'
import type { Play } from '../lib/scenario.ts'
import { onSecuredStage, TOPIC, type SecuredStage } from './secured-stage.ts'

const GROUP = 'billing'
const WRITE: Acl = { user: 'shop', allow: 'WRITE', topic: TOPIC }
const READ: Acl = { user: 'billing', allow: 'READ', topic: TOPIC }
const TIMEOUT = { timeoutMs: 30_000 }

const security = {
  users: { shop: 'shop-secret', billing: 'billing-secret' },
  acls: [
    WRITE,
    READ,
    { user: '*', allow: 'DESCRIBE', topic: TOPIC },
    { user: 'billing', allow: 'READ', group: GROUP },
  ],
} as const

export const playRevokedAcl: Play = onSecuredStage('revoked-acl', { security }, async (stage) => {
  const { k, story } = stage
  const consumed: string[] = []
  const producer = await stage.producer('shop')
  const { crash } = await consume(stage, consumed)
  await stage.send(producer, 'before')
  await k.until.lag(GROUP, 0, TIMEOUT)
  story.log('User shop produced a record, and user billing consumed it')

  await k.acls.remove([WRITE, READ])
  story.log('WRITE is revoked from shop, and READ from billing', 'fault')
  const sendError = await stage.send(producer, 'denied')
  stage.check(
    'the connected producer is rejected',
    /Not authorized/.test(sendError ?? ''),
    String(sendError),
  )
  const fetchError = await crash
  stage.check('the connected consumer is rejected', /Not authorized/.test(fetchError), fetchError)
  const denials = await k.acls.denials()
  for (const { message } of denials) story.log(message)
  const denied = [
    ...new Set(denials.map(({ principal, operation }) => `${principal} ${operation}`)),
  ]
  const expected = 'User:billing READ, User:shop WRITE'
  stage.check(
    'only the revoked operations are denied',
    denied.sort().join(', ') === expected,
    denied.join(', '),
  )

  await k.acls.add([WRITE, READ])
  story.log('Both ACLs are restored, and the consumer is restarted')
  await stage.send(producer, 'after')
  await consume(stage, consumed)
  await k.until.lag(GROUP, 0, TIMEOUT)
  await stage.checkTopicHas('the denied record was not written', ['before', 'after'])
  stage.check(
    'the group resumes at its committed offset',
    consumed.join() === 'before,after',
    consumed.join(', '),
  )
})

/** Starts a consumer. `crash` resolves with the error that stops it, or after a timeout. */
async function consume(stage: SecuredStage, values: string[]): Promise<{ crash: Promise<string> }> {
  const retry = {
    retries: 10,
    initialRetryTime: 30,
    restartOnFailure: async (): Promise<boolean> => false,
  }
  const options = { groupId: GROUP, maxWaitTimeInMs: 100, retry }
  const consumer = await stage.connect(stage.kafka('billing').consumer(options))
  const crash = new Promise<string>((resolve) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => resolve(payload.error.message))
    AbortSignal.timeout(TIMEOUT.timeoutMs).onabort = () => resolve('no error')
  })
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message }) => void values.push(String(message.value)),
  })
  return { crash }
}
