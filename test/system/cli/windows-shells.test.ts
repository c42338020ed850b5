// The arguments that cmd.exe and PowerShell pass on.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { quoteWord } from '../../../cli/scenario/quote-word.ts'
import { override } from '../../support/ports/windows-fs.ts'
import { runKafkette } from '../../support/process/command-run.ts'
import { ServerFolder } from '../../support/process/server-files.ts'

it('expands a pattern, and reports one without a match', async () => {
  using folder = new ServerFolder()
  for (const name of ['second', 'first']) {
    const config = { name, 'connector.class': 'FileStreamSink', topics: 'lines' }
    writeFileSync(join(folder.path, `${name}.json`), JSON.stringify(config))
  }

  const found = await runKafkette('connect', 'check', join(folder.path, '*.json'))
  const missing = await runKafkette('connect', 'check', join(folder.path, '*.yaml'))

  expect(found.code).toBe(0)
  expect(found.stdout).toMatch(/first.*second/s)
  expect(missing.code).not.toBe(0)
  expect(missing.stdout + missing.stderr).toContain('*.yaml')
}, 120_000)

it.each([
  ['start npm test', true],
  ['start node --test', true],
  ['chaos --input orders node app.js', true],
  ['compose node --test', true],
  ['init node app.js', true],
  ['start --brokrs 3', false],
  ['start --brokrs 3 -- npm test', false],
])('says for "%s" how to keep the separator: %s', async (line, hasHint) => {
  override(process, { platform: 'win32' })
  const { code, stderr } = await runKafkette(...line.split(' '))

  expect(code).toBe(2)
  expect(stderr.includes('[options] "--" COMMAND')).toBe(hasHint)
})

it('quotes the words of a Rerun line that PowerShell would change', () => {
  override(process, { platform: 'win32' })
  expect(['--only', '1,2', '--', 'node'].map(quoteWord).join(' ')).toBe('--only "1,2" "--" node')
})

it('does not measure a kill as SIGTERM', async () => {
  override(process, { platform: 'win32' })
  const { code, stderr } = await runKafkette('bench', 'failover', '--signal', 'term')

  expect(code).toBe(2)
  expect(stderr).toContain('Windows has no SIGTERM')
})
