import { expect, it } from 'vitest'
import { SUCCESS, type ShellCommands } from '../../../../containers/shell/command.ts'
import { UnsupportedCall } from '../../../../containers/model/program.ts'
import { runShell } from './run-shell.ts'

it('prefers a mounted script to a built-in program', async () => {
  const mounts = {
    '/run.sh': 't 1',
    '/usr/bin/a': 't 2',
    '/bin/b': 't 3',
    '/own': 't 4 # kafka-run-class',
  }
  const commands = { '/run.sh': () => SUCCESS, a: () => SUCCESS, b: () => SUCCESS }
  expect((await runShell('/run.sh; a; b; /own', mounts, commands)).calls).toEqual([
    '1',
    '2',
    '3',
    '4',
  ])
})

it('prefers a built-in program to its mounted launcher or binary', async () => {
  const mounts = { '/m/t.sh': 'kafka-run-class', '/m/t': '\0' }
  expect((await runShell('/m/t.sh a; sh /m/t.sh b; /m/t c', mounts)).calls).toEqual(['a', 'b', 'c'])
})

it('says why it skips a program, and remembers the first that may change a server', async () => {
  const { warnings, shell } = await runShell('openssl; /binary; wait.sh', { '/binary': '\0' })

  expect(warnings.map((text) => text.split(';')[0])).toEqual([
    'Kafkette cannot run openssl',
    'Kafkette cannot run /binary',
    'wait.sh is not in its mounts',
  ])
  expect(shell.skippedProgram).toBe('/binary')
})

it('still knows the files that keytool does not name', async () => {
  expect((await runShell('keytool "" /b; t $(cat /a)', { '/a': 'a' })).calls).toEqual(['a'])
})

it('succeeds for a command without words', async () => {
  expect((await runShell('command; t $?')).calls).toEqual(['0'])
})

it('runs no program after a stop', async () => {
  expect((await runShell(`printf 'sleep inf\\nt a' | xargs -L1 env`)).calls).toEqual([])
})

it('keeps changed files for the next command', async () => {
  const { shell } = await runShell('echo new > /a', { '/a': 'old' })
  expect(await shell.run(['cat', '/a'], 'post_start')).toMatchObject({ stdout: 'new\n' })
})

it("passes on a program's binary and UTF-8 output", async () => {
  const commands: ShellCommands = {
    bytes: ({ args }) => ({ exitCode: 0, stdout: Buffer.from(args.join(''), 'hex') }),
  }
  expect((await runShell('t $(bytes ff | base64) $(bytes c3a9)', {}, commands)).calls).toEqual([
    '/w== é',
  ])
})

it.each([true, false])(
  'reports whether an unsupported call concerns security: %s',
  async (concernsSecurity) => {
    const fail = () => Promise.reject(Object.assign(new UnsupportedCall('a'), { concernsSecurity }))
    expect(await runShell('fail', {}, { fail })).toMatchObject({
      kind: 'stopped',
      concernsSecurity,
    })
  },
)
