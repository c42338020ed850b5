// `npm run check [PART...]`: checks formatting, imports, types and lint, and then unused code.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT, writeOutput } from './build/manifest.ts'
import { checkRepository } from './parts/check-imports.ts'
import { findPart, listTestFolders, PARTS } from './parts/parts.ts'

const parts = process.argv.slice(2).map(requirePart)
// Without a path, each tool covers the repository.
const paths = parts.flatMap((part) => [part, ...listTestFolders(part)])

run('oxfmt/bin/oxfmt', '--check', ...paths)

const problems = checkRepository()
if (problems.length > 0) fail(problems.join('\n'))

run('typescript/bin/tsc', '--build', ...parts.map(writeTestProject))
run('oxlint/bin/oxlint', '--type-aware', ...paths)

if (parts.length === 0) run('knip/bin/knip.js')
else console.log('Unused code was not checked, because that needs every part: npm run unused')

function requirePart(argument: string): string {
  return (
    findPart(argument) ?? fail(`Expected a part (${PARTS.join(', ')}), but found "${argument}"`)
  )
}

/** The root project has every test and references every part. This one has a single part's. */
function writeTestProject(part: string): string {
  const fromRoot = (path: string): string => `../../${path}`
  const projects = [part, `${part}/app`].filter((path) => existsSync(join(path, 'tsconfig.json')))
  const file = join(ROOT, `build/types/${part}-tests.json`)

  const project = {
    extends: fromRoot('tsconfig.json'),
    include: listTestFolders(part).map(fromRoot),
    references: projects.map((path) => ({ path: fromRoot(path) })),
  }
  writeOutput(file, JSON.stringify(project))
  return file
}

function run(program: string, ...args: readonly string[]): void {
  const script = join(ROOT, 'node_modules', program)
  const { status } = spawnSync(process.execPath, [script, ...args], { stdio: 'inherit' })
  if (status !== 0) process.exit(status ?? 1)
}

function fail(message: string): never {
  console.error(message)
  process.exit(1)
}
