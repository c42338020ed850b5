import { expect, it } from 'vitest'
import { InitSchedule } from '../../../../containers/init/schedule.ts'
import { startInOrder } from '../../../../containers/init/start-order.ts'
import { Turns } from '../../../../containers/init/turns.ts'
import { plan } from '../../../support/compose/offline-plan.ts'
import {
  kraftService,
  REGISTRY_AND_CONNECT,
  scriptService,
} from '../../../support/compose/project-folder.ts'
import { CREATE, startOptions } from './run-project.ts'

it('starts the servers by kind, and loads no programs without a script', async () => {
  const { connect, registry } = REGISTRY_AND_CONNECT
  const started: string[] = []
  await startInOrder(
    await plan({ connect, registry, kafka: kraftService(9092) }),
    startOptions(started),
  )
  expect(started).toEqual(['kafka', 'registry', 'connect'])
})

it.each([
  ['is still waiting', ['sleeper', 'client']],
  ['has started', ['client', 'sleeper']],
  ['has no script left to wait for', ['client', 'sleeper']],
])('if the broker %s, resumes the scripts in the order %j', async (state, expected) => {
  const planned = await plan({
    kafka: kraftService(9092, {}, { depends_on: ['first'] }),
    first: scriptService(CREATE),
    client: scriptService(CREATE),
  })
  const [first, client] = planned.scripts
  const schedule = new InitSchedule(planned, startOptions([]))
  if (state === 'has started') await schedule.start(planned.servers)
  if (state === 'has no script left to wait for') schedule.statuses.set(first!.service, 'finished')

  const order: string[] = []
  const finish = (name: string) => () => {
    order.push(name)
    schedule.turns.next()
  }
  await Promise.all([
    schedule.turns.join(60_000).then(finish('sleeper')),
    schedule.startFor(client!, planned.servers[0]!).then(finish('client')),
  ])
  expect(order).toEqual(expected)
})

it('resumes the lowest rank if all scripts block each other', async () => {
  const turns = new Turns()
  const waiters = [2, 1, 3].map((rank) => turns.join(0, () => false, rank).then(() => rank))
  turns.next()
  expect(await Promise.race(waiters)).toBe(1)
})
