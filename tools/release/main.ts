// `npm run release`. CONTRIBUTING.md has the procedure.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Command, Option } from 'commander'
import { manifest, ROOT } from '../build/manifest.ts'
import { TARGETS } from '../standalone/targets.ts'
import { describeAudit } from './audit.ts'
import { buildRelease } from './build-release.ts'
import { findChangelogProblems } from './changelog.ts'
import { findOutdatedPackages } from './lock-file.ts'
import { findMissingPrograms } from './programs.ts'
import { ReleaseError } from './release-error.ts'
import { findVersionProblems, setVersion } from './version.ts'

interface Options {
  readonly target: readonly string[]
  /** False with `--no-build`. */
  readonly build: boolean
}

const TARGET_NAMES = TARGETS.map(({ name }) => name)

try {
  await new Command('npm run release --')
    .usage('[version] [options]')
    .description('Builds every artifact in build/release-VERSION. Commits and publishes nothing.')
    .argument('[version]', 'version to write to the sources and docs', manifest.version)
    .addOption(
      new Option('--target <names...>', 'platforms to build for')
        .choices(TARGET_NAMES)
        .default(TARGET_NAMES, 'all of them'),
    )
    .addOption(new Option('--no-build', 'only set the version').conflicts('target'))
    .action(release)
    .parseAsync()
} catch (error) {
  if (!(error instanceof ReleaseError)) throw error
  console.error(error.message)
  process.exitCode = 1
}

async function release(version: string, options: Options): Promise<void> {
  const problems = await findProblems(version, options)
  if (problems.length > 0) throw new ReleaseError(problems.join('\n'))

  for (const file of setVersion(ROOT, version)) console.log(`Set version ${version} in ${file}`)
  if (!options.build) return

  const directory = join(ROOT, `build/release-${version}`)
  const audit = await buildRelease({ version, targets: [...new Set(options.target)], directory })

  console.log([`\nWrote ${directory}:`, ...readdirSync(directory)].join('\n  '))
  console.log(`Nothing was published.\n\n${describeAudit(audit)}`)
  if (audit.outcome === 'not-run') console.error(audit.reason.trim())
  if (audit.outcome === 'failed') process.exitCode = 1
}

/** Runs before any file changes, and reports all the missing prerequisites at once. */
async function findProblems(version: string, { build }: Options): Promise<readonly string[]> {
  const invalid = findVersionProblems(version, manifest.version)
  if (invalid.length > 0) return invalid

  const changelog = findChangelogProblems(readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8'), version)
  if (!build) return changelog

  if (process.platform === 'win32') {
    return ['Build a release on Linux or macOS, because Windows does not keep file modes']
  }
  return [...changelog, ...findOutdatedPackages(ROOT), ...(await findMissingPrograms())]
}
