import { execFileSync } from 'node:child_process'

/** A seed is only reproducible with the same code, so results record the commit. */
export function currentCommit(): string {
  try {
    const output = execFileSync('git', ['rev-parse', '--short=10', 'HEAD'], {
      cwd: import.meta.dirname,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    return output.trim()
  } catch {
    return 'unknown'
  }
}
