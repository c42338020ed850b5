// `npm run build:packages`: the packages for this machine, without the checks of a release.
import { mkdirSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { Argument, Command } from 'commander'
import { manifest, ROOT } from '../build/manifest.ts'
import { directoryName, HOST_TARGET } from '../standalone/targets.ts'
import { buildJar, buildStandalone, buildWheel, copyGoModule, packTarball } from './artifacts.ts'
import { findMissingPrograms, PACKAGES, tryRun, type PackageName } from './programs.ts'
import { ReleaseError } from './release-error.ts'

/** Builds a package in `out` around a self-contained build, and returns the steps that use it. */
type Builder = (standalone: string, out: string) => Promise<readonly string[]>

const PREFIX = `kafkette-${manifest.version}`

const BUILDERS: Readonly<Record<PackageName, Builder>> = {
  async npm(_standalone, out) {
    await packTarball(out)
    return [`npm install --save-dev ${quote(join(out, `${PREFIX}.tgz`))}`]
  },

  async python(standalone, out) {
    await buildWheel(standalone, out)
    // Without --force-reinstall, pip would keep an earlier build of the same version.
    return [
      `pip install --force-reinstall --no-index --find-links ${quote(out)} kafkette==${manifest.version}`,
    ]
  },

  async java(standalone, out) {
    const project = join(out, `${PREFIX}-java`)
    rmSync(project, { recursive: true, force: true })
    await buildJar(standalone, project, ['install'])
    return [
      `Add dev.kafkette:kafkette:${manifest.version}, which is now in your local Maven repository.`,
    ]
  },

  async go(standalone, out) {
    const module = join(out, `${PREFIX}-go`)
    rmSync(module, { recursive: true, force: true })
    copyGoModule(module)
    return [
      `go mod edit -replace kafkette=${quote(module)}`,
      `export KAFKETTE_EXECUTABLE=${quote(join(standalone, 'kafkette'))}`,
    ]
  },
}

try {
  await new Command('npm run build:packages --')
    .description('Builds the packages for this machine, and prints how to install them.')
    .addArgument(
      new Argument('[packages...]', 'packages to build')
        .choices(PACKAGES)
        .default(PACKAGES, 'all of them'),
    )
    .option('--out <directory>', 'output directory', join(ROOT, 'build'))
    .action((names: PackageName[], { out }: { out: string }) => buildPackages(names, resolve(out)))
    .parseAsync()
} catch (error) {
  if (!(error instanceof ReleaseError)) throw error
  console.error(error.message)
  process.exitCode = 1
}

async function buildPackages(names: readonly PackageName[], out: string): Promise<void> {
  const problems = await findMissingPrograms(tryRun, names)
  if (problems.length > 0) {
    const hint = 'To build only some packages, name them: npm run build:packages -- python go'
    throw new ReleaseError([...problems, hint].join('\n'))
  }

  const standalone = join(out, directoryName(HOST_TARGET))
  console.log(`Building ${standalone}`)
  mkdirSync(out, { recursive: true })
  await buildStandalone([HOST_TARGET], out)

  for (const name of new Set(names)) {
    const steps = await BUILDERS[name](standalone, out)
    console.log([`\nBuilt the ${name} package. In your project:`, ...steps].join('\n  '))
  }
}

function quote(path: string): string {
  return /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", String.raw`'\''`)}'`
}
