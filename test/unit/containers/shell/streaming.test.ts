import { expect, it } from 'vitest'
import { createFiles, Shell } from '../../../../containers/shell/shell.ts'
import { plainService } from '../../../support/compose/plain-service.ts'

function newShell(files = createFiles(plainService().files, true), sleep = async () => {}) {
  const options = { isServer: true, commands: {}, warn: () => undefined, onStep: () => undefined }
  return new Shell({ ...options, service: plainService(), files, sleep })
}

it('writes the output of a script before its next command, unless it is captured', async () => {
  const seen: string[] = []
  const script = `f() { echo "$1"; }
    echo one; f hidden > /tmp/a; x=$(f two); echo lost | cat > /dev/null; sleep 1; f "$x"`

  const shell = newShell(undefined, async () => void seen.push('slept\n'))
  const outcome = await shell.run(['sh', '-c', script], 'command', {
    streamsScripts: true,
    write: ({ stdout = '' }) => void seen.push(String(stdout)),
  })

  expect(outcome).toMatchObject({ kind: 'exited', exitCode: 0, stdout: '' })
  expect(seen.join('')).toBe('one\nslept\ntwo\n')
})

it('shares files between shells, and stops only the one that needs an unknown file', async () => {
  const files = createFiles(plainService().files, true)
  const gate = Promise.withResolvers<void>()
  const wait = 'until [ -f /start.sh ]; do sleep 1; done; /start.sh'

  const waiting = newShell(files, () => gate.promise).run(['sh', '-c', wait], 'command')
  const reading = await newShell(files).run(['cat', '/etc/absent'], 'exec')
  await files.upload('/start.sh', Buffer.from('echo started'))
  gate.resolve()

  expect(reading).toMatchObject({ kind: 'stopped', reason: '/etc/absent is not in its mounts' })
  expect(await waiting).toMatchObject({ kind: 'exited', stdout: 'started\n' })
})

it('gives a process its variables, working directory and input', async () => {
  const process = { env: { A: 'a' }, cwd: '/tmp', stdin: Buffer.from('b') }

  const outcome = await newShell().run(['sh', '-c', 'echo $A $PWD $(cat)'], 'exec', process)

  expect(outcome).toMatchObject({ stdout: 'a /tmp b\n' })
})
