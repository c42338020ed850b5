// Checks that git can check this repository out on Windows and macOS, and that its scripts run there.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ROOT } from '../../../tools/build/manifest.ts'
import { listFiles } from '../../support/repository-files.ts'

/** Windows allows 259 characters by default, which include the clone's own path. */
const MAX_PATH_LENGTH = 120
const INVALID_ON_WINDOWS =
  /[^ -~]|[<>:"\\|?*]|[. ](\/|$)|(^|\/)(con|prn|aux|nul|com\d|lpt\d)([./]|$)/i
/** Commands that mean the same in sh and in cmd.exe. */
const PORTABLE_COMMAND = /^(node|npm|npx|git|vitest|tsc|oxfmt|oxlint|knip)( [\w./:=@-]+)*$/

function git(args: readonly string[], input = '') {
  const options = { cwd: ROOT, input, encoding: 'utf8', maxBuffer: Infinity } as const
  return execFileSync('git', ['-c', 'core.autocrlf=true', ...args], options)
}

const tracked = git(['ls-files', '-z']).split('\0').slice(0, -1)

it.each(['package.json', 'src/wire/error-codes.ts', '.ci/run', 'test/vectors/vectors.json'])(
  'checks out %s with LF although core.autocrlf is set',
  (file) => {
    expect(new Set(git(['cat-file', '--filters', `:${file}`]).match(/\r?\n/g))).toEqual(
      new Set(['\n']),
    )
  },
)

it.each([
  ['src/new.ts', 'a\n'],
  ['test/compatibility/new.test.ts', 'a\n'],
  ['test/compatibility/0.1.0/connect.offsets', 'a\r\n'],
  ['test/vectors/recordings/new.json', 'a\r\n'],
])('stores a CRLF line of %s as %j', (file, stored) => {
  expect(git(['hash-object', '--stdin', '--path', file], 'a\r\n')).toBe(
    git(['hash-object', '--stdin', '--no-filters'], stored),
  )
})

it('tracks no symbolic link', () => {
  expect(git(['ls-files', '--stage']).match(/^120000 .*/gm)).toBeNull()
})

it('has only short ASCII paths that Windows accepts', () => {
  expect(tracked.filter((file) => INVALID_ON_WINDOWS.test(file))).toEqual([])
  expect(tracked.filter((file) => file.length > MAX_PATH_LENGTH)).toEqual([])
})

it('has no files or folders whose names differ only in case', () => {
  const paths = tracked.flatMap((file) =>
    file.split('/').map((_, index, names) => names.slice(0, index + 1).join('/')),
  )
  const spellings = Map.groupBy(new Set(paths), (path) => path.toLowerCase())

  expect([...spellings.values()].filter(({ length }) => length > 1)).toEqual([])
})

it('has no npm script that needs a POSIX shell or tool', () => {
  const text = readFileSync(join(ROOT, 'package.json'), 'utf8')
  const { scripts } = JSON.parse(text) as { scripts: Record<string, string> }
  const commands = Object.values(scripts).flatMap((script) => script.split(' && '))

  expect(commands.filter((command) => !PORTABLE_COMMAND.test(command))).toEqual([])
})

it('gives every tracked file to the checks of the repository', () => {
  const known = new Set([...listFiles(), ...git(['ls-files', '--deleted', '-z']).split('\0')])

  expect(tracked.filter((file) => !known.has(file))).toEqual([])
})
