// `npm run build:standalone`: builds directories that carry Node. See docs/reference/platforms.md.
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { Command, Option } from 'commander'
import { isBuildCurrent } from '../build/current-main.ts'
import { ROOT } from '../build/manifest.ts'
import { formatChecksums, writeArchive } from './archive.ts'
import { assemble } from './assemble.ts'
import { directoryName, findTarget, HOST_TARGET, TARGETS } from './targets.ts'

interface Options {
  readonly target?: readonly string[]
  readonly out: string
  readonly archive?: true
}

const names = TARGETS.map(({ name }) => name)
const command = new Command('build:standalone')
  .addOption(
    new Option('--target <names...>', 'platforms to build for (default: this machine)').choices([
      ...names,
      'all',
    ]),
  )
  .option('--out <directory>', 'parent directory of the builds', join(ROOT, 'build'))
  .option('--archive', 'also write a .tar.gz file and its SHA-256 checksum for each build')
  .parse()
const { target: wanted = [HOST_TARGET], out, archive } = command.opts<Options>()
const targets = wanted.includes('all') ? TARGETS : wanted.map(findTarget)

if (!isBuildCurrent()) {
  execFileSync(process.execPath, [join(ROOT, 'tools/build/main.ts')], { stdio: 'inherit' })
}
for (const target of targets) {
  const directory = resolve(out, directoryName(target.name))
  assemble(target, directory)

  if (archive) {
    const file = writeArchive(directory, out)
    writeFileSync(join(out, `${file}.sha256`), formatChecksums(out, [file]))
  }
  console.log(directory)
}
