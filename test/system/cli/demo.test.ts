import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { CourseLesson } from '../../../teaching/model/course.ts'
import type { LessonState } from '../../../teaching/model/lesson-state.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { eventually } from '../../support/eventually.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'

const LESSON = `export default {
  name: 'mine', title: 'Mine', summary: 'My lesson', prepare: async () => [],
}`

/** Writes the files into a CommonJS project, and returns their paths. */
function writeFiles(files: Readonly<Record<string, string | Buffer>>): readonly string[] {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'package.json'), '{ "type": "commonjs" }')
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text)
  return Object.keys(files).map((name) => join(directory, name))
}

describe('kafkette demo', () => {
  it('lists the lessons as text and as JSON', async () => {
    const text = await kafkette('demo', '--list').end()
    const json = await kafkette('demo', '--list', '--json').end()
    const lessons = JSON.parse(json.stdout) as CourseLesson[]
    expect(lessons.length).toBeGreaterThanOrEqual(10)
    const rows = text.stdout.split('\n').filter((row) => row.startsWith(' '))
    expect(rows.map((row) => row.trim().split(/ {2,}/))).toEqual(
      lessons.map(({ number, name, summary }) => [number, name, summary]),
    )
    expect(text.stdout).toContain('\n\n2. Consumers\n  2.1  groups ')
  })

  it('suggests the nearest lesson', async () => {
    const { code, stderr } = await runKafkette('demo', 'failovr')
    expect(stderr).toContain('Unknown lesson "failovr" (did you mean "failover"?)')
    expect(code).toBe(2)
  })

  it('loads a CommonJS file that has a program in a string', async () => {
    const [lesson] = writeFiles({
      'lesson.js': `import './python.js'\nimport './generator.js'\n${LESSON}`,
      'python.js': 'module.exports.script = `\nimport os\n`',
      'generator.js': 'module.exports = `\nexport default 1\n`',
    })
    const { stdout, stderr } = await kafkette('demo', lesson!, '--list').end()
    expect(stderr + stdout).toMatch(/^T\. .*\n +T\.1 +mine /)
  })

  it("lists a teacher's files first, even those that only Node can run", async () => {
    const [first, second] = writeFiles({
      'first.ts': `import { name } from './name.ts'\n${LESSON.replace("name: 'mine'", 'name')}`,
      'second.mjs': `import 'node:fs'\n${LESSON}`,
      'name.ts': Buffer.from("\uFEFFexport const name: string = 'imported'", 'utf16le'),
    })
    const { stdout, stderr } = await kafkette('demo', first!, second!, first!, '--list').end()
    expect(stdout).toMatch(/^T\. .*\n +T\.1 +imported +My lesson\n +T\.2 +mine +My lesson\n/)
    expect(stderr).toBe('')
  })

  it.each([
    ['export const lesson = 1', 'a.ts: expected "export default defineLesson({ ... })"'],
    [
      LESSON.replace('mine', 'keys'),
      'a.ts:2: the name "keys" is already used by a built-in lesson',
    ],
    [`\nnull!.x\n${LESSON}`, 'a.ts:2: Cannot read properties of null'],
    [`import 'node:fs'\n${LESSON}`, 'a.ts:1: cannot import "node:fs" in a page'],
  ])('reports a mistake in a lesson file in one line: %#', async (text, message) => {
    const [file] = writeFiles({ 'a.ts': text })
    const { code, stderr } = await kafkette('demo', file!, '--html', `${file}.html`).end()
    expect(stderr.trimEnd().split('\n')).toEqual([expect.stringContaining(message)])
    expect(code).toBe(2)
  })

  it.each([
    [['--html', 'my-lesson.ts'], 'Expected the name of the page to write'],
    [['--html', 'page.html', '--port', '1'], "cannot be used with option '-p, --port <port>'"],
  ])('rejects %j', async (args, message) => {
    const { code, stderr } = await runKafkette('demo', ...args)
    expect(stderr).toContain(message)
    expect(code).toBe(2)
  })

  it('starts a lesson, and stops quietly on Ctrl-C although the cluster is broken', async () => {
    const port = await findFreePort()
    const demo = kafkette('demo', 'groups', '--json', '--port', String(port))
    onTestFinished(() => demo.stop('SIGKILL'))
    const url = `http://127.0.0.1:${port}`
    expect(JSON.parse((await demo.text(/^.*\n/))[0])).toMatchObject({
      dashboardUrl: url,
      playgroundUrl: `${url}/playground`,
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
