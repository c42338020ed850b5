import { once } from 'node:events'
import { expect, it } from 'vitest'
import { IDLE, IMAGE, startOfflineDocker } from '../../../support/compose/docker-client.ts'

const queryOf = (filters: object) => `filters=${encodeURIComponent(JSON.stringify(filters))}`

it.each([
  [{}, 'create start create start pause unpause die stop destroy'],
  [{ type: ['container'], label: ['suite=a'] }, 'create start pause unpause die stop destroy'],
  [{ container: ['tools'] }, 'create start'],
  [{ image: ['apache/kafka'] }, 'create start'],
  [{ event: ['die', 'destroy'] }, 'die destroy'],
])('replays the events that match %j: %s', async (filters, actions) => {
  const { call, open, run } = await startOfflineDocker()
  await run('tools', 'apache/kafka:4.1.0', {}, IDLE)
  await run('kafka', IMAGE, {}, { ...IDLE, Labels: { suite: 'a' } })
  for (const action of ['pause', 'unpause', 'stop']) await call(`POST /containers/kafka/${action}`)
  await call('DELETE /containers/kafka')

  const response = await open(`GET /events?until=0s&${queryOf(filters)}`)

  const lines = (await response.toArray()).join('').trim().split('\n')
  expect(lines.map((line) => JSON.parse(line).Action).join(' ')).toBe(actions)
})

it('streams only later events by default, until the client disconnects', async () => {
  const { engine, call, open, run } = await startOfflineDocker()
  await run('kafka', IMAGE, {}, IDLE)
  const response = await open('GET /events')

  await call('POST /containers/kafka/kill')

  expect(JSON.parse(String(await once(response, 'data')))).toMatchObject({
    Type: 'container',
    Action: 'die',
    Actor: { ID: engine.find('kafka').id, Attributes: { name: 'kafka', exitCode: '137' } },
  })
  response.destroy()
  await expect.poll(() => engine.events.listenerCount('event')).toBe(0)
})

it('rejects other objects than containers, and warns of an event that never occurs', async () => {
  const { call, open, printed } = await startOfflineDocker()

  await open(`GET /events?until=1&${queryOf({ event: ['oom', 'restart'] })}`)
  expect(printed).toEqual(['warning: Kafkette reports no event "oom"'])

  expect((await call(`GET /events?${queryOf({ type: ['network'] })}`)).status).toBe(501)
})
