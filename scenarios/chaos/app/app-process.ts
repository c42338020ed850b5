import { spawn, type ChildProcess, type SpawnOptions } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { LaunchedProcess, type Command } from '../../../fixture/launch/process/launched-process.ts'
import { guardGroup, signalProcess } from '../../../src/real/process-tree.ts'
import { commandSpawner, killWindowsTree } from '../../../src/real/user-command.ts'
import type { HookCommand } from '../external/external-types.ts'
import { OUTPUT_CHARS } from './fold-output.ts'

const HAS_GROUPS = process.platform !== 'win32'

/**
 * One incarnation of the application, or a hook's command. Signals go to its process group, because
 * a command such as `npm start` or `sh -c` runs the program as a child.
 */
export class AppProcess extends LaunchedProcess {
  constructor(
    { command, cwd, env }: HookCommand,
    clusterEnv: Readonly<Record<string, string>>,
    name = 'the application',
  ) {
    const isLine = typeof command === 'string'
    super(isLine ? [command] : (command as Command), {
      name,
      cwd: directoryOf(cwd),
      env: { ...process.env, ...clusterEnv, ...env },
      detached: HAS_GROUPS,
      maxOutputChars: OUTPUT_CHARS,
      spawn: isLine ? (spawnInShell as typeof spawn) : commandSpawner(),
    })
    const { pid } = this.child
    if (pid === undefined || !HAS_GROUPS) return
    const dismissGuard = guardGroup(pid)
    void this.exited.then(() => {
      dismissGuard()
      signalProcess(-pid, 'SIGKILL')
    })
  }

  /** The group can outlive its leader, so the signal is sent for as long as any output is open. */
  override kill(signal: NodeJS.Signals = 'SIGKILL'): void {
    const { pid } = this.child
    if (pid === undefined || this.isClosed) return
    if (HAS_GROUPS) signalProcess(-pid, signal)
    else if (this.isRunning) killWindowsTree(this.child)
    if (signal !== 'SIGKILL') return
    // A descendant in another group may hold the pipes, which would keep `exited` pending.
    this.child.stdout.destroy()
    this.child.stderr.destroy()
  }
}

export function directoryOf(cwd: HookCommand['cwd']): string | undefined {
  return typeof cwd === 'object' ? fileURLToPath(cwd) : cwd
}

function spawnInShell(line: string, _: readonly string[], options: SpawnOptions): ChildProcess {
  return spawn(line, { ...options, shell: true })
}
