import { expect, it } from 'vitest'
import { jq } from '../../../../containers/shell/jq.ts'
import { LONG } from '../../../support/tiers/long-tests.ts'
import { runShell } from './run-shell.ts'

it("has the script's files and variables, and keeps white space", async () => {
  const script = `A=' a ' jq -r -f /program --slurpfile more /data /data`
  const mounts = { '/program': 'env.A, (.n + $more[0].n), ""', '/data': '{"n":1}' }
  expect(await runShell(script, mounts)).toMatchObject({ exitCode: 0, stdout: ' a \n2\n\n' })
})

it('has the real exit codes', async () => {
  const script = `jq -ne null; t $?; jq -n '.['; t $?; jq -n 'error'; t $?; jq . /tmp/a; t $?`
  expect((await runShell(script)).calls).toEqual(['1', '3', '5', '2'])
})

it('cannot read a file of the host', async () => {
  // A checkout in /tmp would not do, because a container is known to have no files there.
  expect(await runShell('jq -R . /etc/hosts')).toMatchObject({
    kind: 'stopped',
    reason: expect.stringContaining('not in its mounts'),
  })
})

it('stops a program that never ends', async () => {
  const outcome = await runShell(`jq -n 'until(false; .)'`, {}, { jq: (call) => jq(call, 100) })
  expect(outcome).toMatchObject({ reason: expect.stringContaining('jq has not finished') })
})

it.each([
  [`[limit(400; repeat("a" * 1000000 + "b"))] | map(. + "c") | length`, 'out of memory'],
  [`"a" * 1000000 | repeat(.)`, 'over 32 MiB'],
  ['0 | localtime', 'local time'],
])('stops at %s', LONG, async (program, reason) => {
  expect(await runShell(`jq -nr '${program}'`)).toMatchObject({
    reason: expect.stringContaining(reason),
  })
})
