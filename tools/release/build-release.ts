import { cpSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { DIST, ROOT } from '../build/manifest.ts'
import { readSbom, SBOM_FILE, type SbomComponent } from '../build/sbom.ts'
import { formatChecksums, writeArchive } from '../standalone/archive.ts'
import { buildJar, buildStandalone, buildWheel, copyGoModule, packTarball } from './artifacts.ts'
import { auditComponents, describeAudit, type Audit } from './audit.ts'
import { run } from './programs.ts'

interface Release {
  readonly version: string
  readonly targets: readonly string[]
  /** The output directory. It is replaced only once every artifact has been built. */
  readonly directory: string
}

export async function buildRelease(release: Release): Promise<Audit> {
  const scratch = `${release.directory}.partial`
  const out = join(scratch, 'out')
  rmSync(scratch, { recursive: true, force: true })
  mkdirSync(out, { recursive: true })

  try {
    const source = await describeSource()
    const shipped = await buildArtifacts(release, scratch, out)

    console.log('Auditing the shipped packages')
    const audit = await auditComponents(shipped)
    const record = [
      `Kafkette ${release.version}`,
      `Source: ${source}`,
      `Built: ${new Date().toISOString()}, with Node ${process.versions.node}`,
      `Targets: ${release.targets.join(', ')}`,
      describeAudit(audit),
    ]
    writeFileSync(join(out, 'RELEASE.txt'), `${record.join('\n')}\n`)
    writeFileSync(join(out, 'SHA256SUMS'), formatChecksums(out, readdirSync(out)))

    rmSync(release.directory, { recursive: true, force: true })
    renameSync(out, release.directory)
    return audit
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}

/** Returns the third-party components of all the artifacts. */
async function buildArtifacts(
  { version, targets }: Release,
  scratch: string,
  out: string,
): Promise<readonly SbomComponent[]> {
  const prefix = `kafkette-${version}`

  console.log('Building the npm package and its source maps')
  const maps = join(scratch, `${prefix}-source-maps`)
  await run([process.execPath, join(ROOT, 'tools/build/main.ts'), '--source-maps', maps])
  await packTarball(out)
  writeArchive(maps, out)
  cpSync(join(DIST, SBOM_FILE), join(out, `${prefix}.cdx.json`))

  console.log(`Assembling the self-contained builds: ${targets.join(', ')}`)
  const standalone = join(scratch, 'standalone')
  await buildStandalone(targets, standalone)
  const builds = readdirSync(standalone).map((name) => join(standalone, name))

  for (const build of builds) {
    console.log(`Packing the archive and the wheel of ${basename(build)}`)
    writeArchive(build, out)
    await buildWheel(build, out)
    cpSync(join(build, SBOM_FILE), join(out, `${basename(build)}.cdx.json`))
  }

  console.log('Building the jar')
  const java = join(scratch, 'java')
  await buildJar(standalone, java)
  renameSync(join(java, 'target', `${prefix}.jar`), join(out, `${prefix}.jar`))
  cpSync(join(java, 'pom.xml'), join(out, `${prefix}.pom`))

  console.log('Packing the Go module')
  const go = join(scratch, `${prefix}-go`)
  copyGoModule(go)
  writeArchive(go, out)

  return builds.flatMap(readSbom)
}

async function describeSource(): Promise<string> {
  const commit = await run(['git', 'rev-parse', 'HEAD'])
  const changes = await run(['git', 'status', '--porcelain'])
  return `commit ${commit.trim()}${changes === '' ? '' : ', with uncommitted changes'}`
}
