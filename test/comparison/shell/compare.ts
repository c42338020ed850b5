// Runs a generated script in Bash and in Kafkette's shell.
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { runShell } from '../../unit/containers/shell/run-shell.ts'
import { Choices } from './choices.ts'
import { LANGUAGE } from './language.ts'
import { PROGRAMS } from './programs.ts'

const TOPICS = { ...LANGUAGE, ...PROGRAMS }

/** `SHELL_TOOLS` is a directory with jq 1.8 and gawk, which `.ci/run` installs. */
const PATH = [process.env['SHELL_TOOLS'], process.env['PATH']].filter(Boolean).join(delimiter)

interface Result {
  readonly exitCode: number | null
  readonly stdout: string
}

export type Comparison = { readonly script: string } & (
  | { readonly kind: 'same' }
  | { readonly kind: 'stopped'; readonly reason: string }
  | { readonly kind: 'different'; readonly bash: Result; readonly kafkette: Result | null }
)

export function generateScript(seed: number, index: number): string {
  const choices = new Choices(seed, index)
  const commands = choices.repeat(2, 4, () => choices.of(Object.values(TOPICS))(choices))
  return commands.join('\n').replaceAll('§', '$').replaceAll('¶', '\n')
}

export async function compareScript(script: string): Promise<Comparison> {
  const outcome = await runShell(`mkdir /tmp/work; cd /tmp/work; ${script}`)
  if (outcome.kind === 'stopped') return { script, kind: 'stopped', reason: outcome.reason }

  const bash = runBash(script)
  const kafkette =
    outcome.kind === 'exited' ? { exitCode: outcome.exitCode, stdout: outcome.stdout } : null
  const isSame = kafkette?.exitCode === bash.exitCode && kafkette.stdout === bash.stdout
  return isSame ? { script, kind: 'same' } : { script, kind: 'different', bash, kafkette }
}

export function runBash(script: string): Result {
  const cwd = mkdtempSync(join(tmpdir(), 'kafkette-bash-'))
  try {
    const { status, stdout, error } = spawnSync('bash', ['-c', script], {
      cwd,
      // The locale of Confluent's images.
      env: { PATH, HOME: '/root', LANG: 'C.UTF-8' },
      stdio: ['ignore', 'pipe', 'ignore'],
      encoding: 'utf8',
      timeout: 60_000,
    })
    if (error !== undefined) throw error
    return { exitCode: status, stdout }
  } finally {
    rmSync(cwd, { recursive: true })
  }
}
