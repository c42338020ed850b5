import { expect, it } from 'vitest'
import { IDLE, IMAGE, startOfflineDocker } from '../../../support/compose/docker-client.ts'

it.each([
  [[], false],
  [['read'], false],
  [['read', 'read'], true],
  [['follow'], true],
  [['follow', 'exec'], false],
  [['exec', 'follow'], true],
  [['client', 'follow'], false],
] as const)(
  'after the steps %j, suspects a wait for a log line: %s',
  async (steps, isSuspected) => {
    const { engine, run, logs, open, exec } = await startOfflineDocker()
    await run('kafka', IMAGE, {}, IDLE)
    const actions = {
      read: () => logs('kafka'),
      follow: () => open('GET /containers/kafka/logs?stdout=1&follow=1'),
      exec: () => exec('kafka', 'true'),
      client: async () => engine.logWait.noteClient(),
    }

    for (const step of steps) await actions[step]()

    expect(engine.logWait.explain()?.includes(`the log of ${IMAGE}`) ?? false).toBe(isSuspected)
  },
)
