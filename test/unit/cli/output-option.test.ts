import { linkSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Command } from 'commander'
import { expect, it } from 'vitest'
import { OutputOption, PATH_VALUE } from '../../../cli/output-option.ts'
import { createProgram } from '../../../cli/program.ts'
import { formatTestCases } from '../../../scenarios/chaos/report-junit.ts'
import { checkOutputs } from '../../../src/real/output-file.ts'
import { runKafkette } from '../../support/process/command-run.ts'
import { projectFolder } from '../../support/compose/project-folder.ts'
import { skipWithout } from '../../support/platform.ts'
import { listFiles } from '../../support/repository-files.ts'

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))
const INPUT_FLAGS =
  `acls add-scram-file baseline command-config compose config connector env-file file from
  ignore-field java-plugin-path kafka-home key-schema plugin-path policy project-directory record
  records set-file suite token-file user-file value-schema workdir worker-config`.split(/\s+/)
/** A trace is always a new file, and a data directory is read as well as written. */
const DIRECTORY_FLAGS = ['trace', 'data-dir']
const FILES = {
  'sink.json': '{"name": "lines"}',
  'compose.yaml': 'services: {}',
  'pom.xml': '<?xml version="1.0"?>\n<project/>',
  'app.mjs': 'export default 1',
  'story.md': '# My story\n\nOnce',
  'words.xml': 'some words',
  'report.xml': formatTestCases('earlier', []),
}

const withSubcommands = (command: Command): Command[] => [
  command,
  ...command.commands.flatMap(withSubcommands),
]
const commands = withSubcommands(await createProgram())

it('knows for every flag with a path whether it is an output', () => {
  const undeclared = commands
    .flatMap(({ options }) => options)
    .filter((option) => PATH_VALUE.test(option.flags) && !(option instanceof OutputOption))
    .map((option) => option.name())
  expect(new Set(undeclared), 'Declare a flag that writes with OutputOption').toEqual(
    new Set([...INPUT_FLAGS, ...DIRECTORY_FLAGS]),
  )
})

it('has no other code in cli/ that can write a file', () => {
  const writers = listFiles('cli/*.ts').filter((file) =>
    /import [^']*\b(write|append|copy|cp|rename|createWrite|open|fs\b|promises)[^']*'node:fs|writeAtomically/.test(
      readFileSync(join(ROOT, file), 'utf8'),
    ),
  )
  // A reader, a server's entry for server-stop, the log of a detached cluster, and the atomic form
  // of a checked --ready-file.
  expect(writers.toSorted()).toEqual([
    'cli/dump-log/log-file.ts',
    'cli/server/running-servers.ts',
    'cli/start/detach.ts',
    'cli/start/ready-file.ts',
  ])
})

it.each([
  'chaos --connector @/sink.json --junit @/sink.json',
  'chaos --connector @/sink.json --html @/./sink.json',
  'chaos --database sqlite:@/new.db --junit @/new.db -- app',
  'chaos --env DB=jdbc:sqlite:@/new.db?mode=rwc --html @/new.db -- app',
  'chaos --junit @/report.xml -- app --in=@/report.xml',
  'chaos --junit @/pom.xml -- mvn',
  'chaos --junit @/new --html @/new -- app',
  'chaos --junit @/report.xml --html @/app.mjs -- npm start',
  'connect check @/sink.json --plugin-path @ --junit @/words.xml',
  'scenario @/app.mjs --junit @/app.mjs',
  'scenario failover --out @',
  'scenario failover --out @/new --junit @/new/verdict.json',
  'init @/app.mjs --force -- node @/app.mjs',
  'init @/app.mjs --force -- node @',
  'demo @/app.mjs --html @/link.html',
  'bench latency --baseline @/sink.json --html @/sink.json',
  'compose --ready-file @/compose.yaml',
  'start --config @/sink.json --ready-file @/sink.json',
  'start --trace @/new --ready-file @/new',
  'server @/sink.json --ready-file @/sink.json',
  'schema-registry @/sink.json --ready-file @/sink.json',
  'connect-distributed @/sink.json --ready-file @/sink.json',
])('rejects %s, and changes no file', async (line) => {
  const folder = projectFolder(FILES)
  if (line.includes('link')) linkSync(join(folder, 'app.mjs'), join(folder, 'link.html'))

  const { code, stderr } = await runKafkette(
    ...line.split(' ').map((word) => word.replace('@', folder)),
  )

  expect(stderr).toMatch(/^.* would overwrite .*\n$/)
  expect(code).toBe(line.startsWith('server') ? 1 : 2)
  for (const [name, text] of Object.entries(FILES))
    expect(readFileSync(join(folder, name), 'utf8')).toBe(text)
})

it.each([
  ['a URL', (path: string) => ['--env', `DB=jdbc:sqlite:${path}?mode=rwc`, '--', 'app']],
  ['a shell command', (path: string) => ['--', 'sh', '-c', `app --db "${path}" --once`]],
])('finds a path with a space in %s', async (_, argumentsFor) => {
  const path = join(projectFolder(FILES), 'new orders.db')
  const { stderr } = await runKafkette('chaos', '--html', path, ...argumentsFor(path))

  expect(stderr).toContain('would overwrite')
})

it.each(['report.xml', 'absent.xml'])('follows a symbolic link to %s', (name) => {
  skipWithout('symbolic links')
  const folder = projectFolder(FILES)
  const path = join(folder, 'link.xml')
  symlinkSync(name, path)
  const outputs = [{ option: '--junit', path, format: 'junit' }] as const

  expect(() => checkOutputs(outputs, [{ option: '--in', path: folder }])).not.toThrow()
  expect(() => checkOutputs(outputs, [{ option: '--in', path: join(folder, name) }])).toThrow(
    'which --in also uses',
  )
})
