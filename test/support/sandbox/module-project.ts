import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { format } from 'node:util'
import { onTestFinished } from 'vitest'
import { parseNodeCommand } from '../../../scenarios/sandbox/modules/node-command.ts'
import { CompiledService, type ModuleHost } from '../../../scenarios/sandbox/modules/program.ts'

/** A service in a temporary directory, which is deleted after the test. */
export class ModuleProject {
  readonly directory = realpathSync(mkdtempSync(join(tmpdir(), 'kafkette modules-')))

  constructor(files: Readonly<Record<string, string>>) {
    onTestFinished(() => rmSync(this.directory, { recursive: true }))
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(this.path(name)), { recursive: true })
      writeFileSync(this.path(name), text)
    }
  }

  path(name: string): string {
    return join(this.directory, name)
  }

  /** Gives the service this repository's packages. */
  linkPackages(): this {
    const packages = join(import.meta.dirname, '../../../node_modules')
    symlinkSync(packages, this.path('node_modules'), 'junction')
    return this
  }

  program(command: string): CompiledService {
    return new CompiledService(parseNodeCommand(command.split(' '), this.directory, {}))
  }

  runInNode(args: string): string[] {
    const options = { cwd: this.directory, env: { NODE_NO_WARNINGS: '1' } }
    return execFileSync(process.execPath, args.split(' '), options).toString().trimEnd().split('\n')
  }
}

/** Runs the program on the real built-in modules, and returns the lines that it logs. */
export async function runProgram(
  program: CompiledService,
  host: Partial<ModuleHost> = {},
): Promise<string[]> {
  const lines: string[] = []
  await program.run({
    globals: {
      console: { log: (...args: unknown[]) => lines.push(...format(...args).split('\n')) },
    },
    builtin: (name) => process.getBuiltinModule(`node:${name}`),
    escape: (need) => {
      throw new Error(`The service needs ${need}`)
    },
    checkAlive: () => {},
    ...host,
  })
  return lines
}
