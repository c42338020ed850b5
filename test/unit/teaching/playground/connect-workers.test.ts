import { expect, test } from 'vitest'
import { ConnectWorkers } from '../../../../teaching/playground/connect-workers.ts'
import { startStage } from '../../../../teaching/playground/stage.ts'
import {
  NUMBERED_SOURCE_CLASS,
  numberedSourcePlugin,
} from '../../../../scenarios/simulator/workload/connect/connect-plugins.ts'

test('tasks move from a killed worker and back, and a rejected config is reported', async () => {
  const stage = startStage(1)
  const { backend, observer } = stage
  const plugins = [numberedSourcePlugin({ isClosed: () => true, unacknowledged: 0 })]
  const workers = new ConnectWorkers(stage, { plugins })
  const runUntil = (isMet: () => boolean) =>
    backend.world.runUntilAsync(isMet, 60_000, { settles: 'marked' })
  const hasTasks = (counts: string) => () =>
    String(workers.states().map(({ tasks }) => tasks?.length)) === counts

  await runUntil(() => backend.pending() === null)
  workers.start(1)
  workers.start(2)
  workers.put('lines', { 'connector.class': NUMBERED_SOURCE_CLASS, 'tasks.max': '4' })
  workers.put('typo', { 'connector.class': 'Missing' })
  expect(await runUntil(hasTasks('2,2'))).toBe(true)
  expect(workers.errors.get('typo')).toContain('Missing')

  workers.kill(2)
  expect(await runUntil(hasTasks('4,0'))).toBe(true)
  expect(observer.frame().workers.map(({ process }) => process)).toEqual(['running', 'killed'])

  workers.start(2)
  expect(await runUntil(hasTasks('2,2'))).toBe(true)
  workers.remove('lines')
  expect(await runUntil(hasTasks('0,0'))).toBe(true)
})
