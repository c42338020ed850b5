import { SUCCESS, type ShellCommands } from '../../../../containers/shell/command.ts'
import { Shell } from '../../../../containers/shell/shell.ts'
import { plainService, type Mounts } from '../../../support/compose/plain-service.ts'

/** The script has a program `t`, whose arguments become an entry of `calls`. */
export async function runShell(script: string, mounts: Mounts = {}, commands: ShellCommands = {}) {
  const calls: string[] = []
  const warnings: string[] = []
  const shell = new Shell({
    service: plainService({ mounts }),
    isServer: false,
    commands: {
      ...commands,
      t: ({ args }) => {
        calls.push(args.join(' '))
        return SUCCESS
      },
    },
    sleep: () => Promise.resolve(),
    warn: (text) => warnings.push(text),
    onStep: () => undefined,
  })
  return { ...(await shell.run(['bash', '-c', script], 'command')), calls, warnings, shell }
}
