// Builds each artifact from a current `dist`. The package and language suites call these functions
// too, so they test what a release ships. All paths are absolute.
import { cpSync, globSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../build/manifest.ts'
import { run } from './programs.ts'

export async function packTarball(out: string): Promise<void> {
  await run(['npm', 'pack', '--ignore-scripts', '--pack-destination', out])
}

/** Writes a directory for each target. The new process reads the version that is now on disk. */
export async function buildStandalone(targets: readonly string[], out: string): Promise<void> {
  const main = join(ROOT, 'tools/standalone/main.ts')
  await run([process.execPath, main, '--out', out, '--target', ...targets])
}

/** Wraps one self-contained build. pip downloads the build backend, unless a `venv` provides it. */
export async function buildWheel(build: string, out: string, venv?: string): Promise<void> {
  const python = venv === undefined ? 'python3' : join(venv, 'bin/python')
  const flags = ['--wheel-dir', out, ...(venv === undefined ? [] : ['--no-build-isolation'])]
  const source = join(ROOT, 'bindings/python')
  await run([python, '-m', 'pip', 'wheel', ...flags, source], { KAFKETTE_BUILD: build })
}

/**
 * Writes a jar with every self-contained build in `builds` to `project/target`. Maven works on a
 * copy of the sources in `project`, so the jar cannot include the classes of an earlier build.
 */
export async function buildJar(
  builds: string,
  project: string,
  mavenArguments: readonly string[] = ['package'],
): Promise<void> {
  for (const name of ['pom.xml', 'src']) {
    cpSync(join(ROOT, 'bindings/java', name), join(project, name), { recursive: true })
  }

  const flags = ['--batch-mode', '--quiet', '-DskipTests', `-Dkafkette.builds=${builds}`]
  // The optimizing compiler does not pay off in such a short run.
  const MAVEN_OPTS = `-XX:TieredStopAtLevel=1 ${process.env['MAVEN_OPTS'] ?? ''}`
  await run(['mvn', '--file', project, ...flags, ...mavenArguments], { MAVEN_OPTS })
}

/** `go get` cannot fetch a module without a host, so users point a `replace` at this copy. */
export function copyGoModule(out: string): void {
  const source = join(ROOT, 'bindings/go')
  for (const file of globSync(['*.go', 'go.mod', 'LICENSE'], { cwd: source })) {
    cpSync(join(source, file), join(out, file))
  }
}
