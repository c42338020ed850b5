import { expect, it } from 'vitest'
import { runSampleSuite } from './sample-suite.ts'

const CALLS = `
  import { execFile, execFileSync, execSync, spawnSync } from 'node:child_process'
  import { createSocket } from 'node:dgram'
  import { once } from 'node:events'
  import { createServer } from 'node:http'

  const version = [process.execPath, ['--version']]
  const server = createServer((_, response) => response.end()).unref()

  it('execFile', () => once(execFile(...version), 'close'))
  it('execSync', () => execSync('exit 0'))
  it('caught', () => { try { execFileSync(...version) } catch {} })
  it('clean-up', () => onTestFinished(() => spawnSync(...version)))
  it('listen', () => once(server.listen(0, '127.0.0.1'), 'listening'))
  it('fetch', () => fetch('http://127.0.0.1:' + server.address().port).catch(() => {}))
  it('udp', () => createSocket('udp4').bind(0, '127.0.0.1').unref())
  it('pure', () => {})
  afterAll(() => spawnSync(...version))
`

it('fails each unit test or hook that starts a process or opens a socket, and no other', async () => {
  const files = { 'test/unit/calls.test.ts': CALLS, 'test/smoke/calls.test.ts': CALLS }

  const { code, stdout, stderr } = await runSampleSuite(files, 'test')

  const failed = stderr.match(/(?<=FAIL .*unit\/calls\.test\.ts > )\S+/g)
  expect(failed).toEqual(['execFile', 'execSync', 'caught', 'clean-up', 'listen', 'fetch', 'udp'])
  expect(stderr).toContain('must not start a process, but this one called execFileSync()')
  expect(stderr).toContain('must not open a socket, but this one called connect()')
  expect(stdout).toMatch(/\n9 passed, 8 failed, 0 skipped\n$/)
  expect(code).toBe(1)
})
