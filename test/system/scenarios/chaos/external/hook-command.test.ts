import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { describe, expect, it } from 'vitest'
import { runSetupCommand } from '../../../../../scenarios/chaos/external/hook-command.ts'
import { hookContext, isWindows, PidFile, temporaryFile } from './hook-context.ts'

describe.skipIf(isWindows)('a setup command', () => {
  it('runs in the shell with its directory and variables, and may print anything', async () => {
    const file = temporaryFile('out')
    const command = String.raw`cat; printf '\377\t\0'; echo $A $B > out`
    const context = hookContext({ env: { A: 'run', B: 'run' } })
    await runSetupCommand({ command, cwd: dirname(file), env: { B: 'own' } }, context)
    expect(readFileSync(file, 'utf8')).toBe('run own\n')
  })

  it.each([
    [{ command: 'echo no table; exit 3' }, 'the setup command exited with code 3: no table'],
    [{ command: 'kill $$' }, 'the setup command was killed by SIGTERM'],
    [{ command: ['./absent'] }, 'the setup command could not be started: spawn ./absent ENOENT'],
    [{ command: 'true', cwd: 'absent' }, 'the cwd of the setup command does not exist: absent'],
  ])('rejects for %j', async (command, message) => {
    await expect(runSetupCommand(command, hookContext())).rejects.toThrow(message)
  })

  it('rejects after the timeout', async () => {
    const running = runSetupCommand({ command: 'sleep 600' }, hookContext({ timeoutMs: 20 }))
    await expect(running).rejects.toThrow('the setup command did not exit within 20 ms')
  })

  it.each(['', '>/dev/null 2>&1'])('kills a background process "%s"', async (redirection) => {
    const pid = new PidFile()
    const command = `sleep 600 ${redirection} & echo $! > "${pid.path}"`
    await expect(runSetupCommand({ command }, hookContext())).resolves.toBeUndefined()
    await pid.expectEnded()
  })

  const wrappers = process.platform === 'linux' ? ['', 'setsid', 'timeout 600'] : ['']
  it.each(wrappers)('kills "%s" children on abort', async (wrapper) => {
    const pid = new PidFile()
    const run = new AbortController()
    const command = `${wrapper} sh -c 'echo $$ > "${pid.path}"; exec sleep 600' & wait`
    const running = runSetupCommand({ command }, hookContext({ signal: run.signal }))
    await pid.read()
    run.abort(new Error('interrupted'))
    await expect(running).rejects.toThrow('interrupted')
    await pid.expectEnded()
  })
})
