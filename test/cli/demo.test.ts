import { describe, expect, it, onTestFinished } from 'vitest'
import type { LessonState, LessonSummary } from '../../observer/model/lesson-state.ts'
import { findFreePort } from '../../src/real/free-port.ts'
import { eventually } from '../support/eventually.ts'
import { kafkette } from '../support/process/cli-process.ts'

describe('kafkette demo', () => {
  it('lists the lessons as text and as JSON', async () => {
    const text = await kafkette('demo', '--list').end()
    const json = await kafkette('demo', '--list', '--json').end()
    const lessons = JSON.parse(json.stdout) as LessonSummary[]
    expect(lessons.length).toBeGreaterThanOrEqual(10)
    const rows = text.stdout.trimEnd().split('\n')
    expect(rows.map((row) => row.split(/ {2,}/))).toEqual(
      lessons.map(({ name, summary }) => [name, summary]),
    )
  })

  it('suggests the nearest lesson', async () => {
    const { code, stderr } = await kafkette('demo', 'failovr').end()
    expect(stderr).toContain('Unknown lesson "failovr" (did you mean "failover"?)')
    expect(code).toBe(2)
  })

  it('starts a lesson, and stops quietly on Ctrl-C although the cluster is broken', async () => {
    const port = await findFreePort()
    const demo = kafkette('demo', 'groups', '--json', '--port', String(port))
    onTestFinished(() => demo.stop('SIGKILL'))
    const url = `http://127.0.0.1:${port}`
    expect(JSON.parse((await demo.text(/^.*\n/))[0])).toMatchObject({
      dashboardUrl: url,
      bootstrapServers: expect.stringMatching(/^(127\.0\.0\.1:\d+,?){3}$/),
      schemaRegistryUrl: expect.stringMatching(/^http:\/\/127\.0\.0\.1:\d+$/),
    })
    await eventually(async () => {
      const { current } = (await (await fetch(`${url}/api/lessons`)).json()) as LessonState
      expect(current).toMatchObject({ lesson: 'groups', phase: 'predicting' })
    })
    for (const path of ['1/kill', '2/pause']) {
      expect((await fetch(`${url}/control/brokers/${path}`, { method: 'POST' })).ok).toBe(true)
    }
    demo.kill('SIGINT')
    expect(await demo.end()).toMatchObject({ code: 0, stderr: '' })
  })
})
