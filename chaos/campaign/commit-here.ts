import { execFileSync } from 'node:child_process'

/** A seed means something only together with the code; outside of git there is nothing to compare with. */
export function commitHere(): string {
  try {
    const answer = execFileSync('git', ['rev-parse', '--short=10', 'HEAD'], {
      cwd: import.meta.dirname,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    return answer.trim()
  } catch {
    return 'unknown'
  }
}
