import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../tools/build/manifest.ts'

/** The files of the working tree that git does not ignore, selected by git pathspecs. */
export function listFiles(...pathspecs: string[]) {
  const args = ['ls-files', '--cached', '--others', '--exclude-standard', ...pathspecs]

  return execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' })
    .split('\n')
    .filter((file) => file !== '' && existsSync(join(ROOT, file)))
}
