import {
  chmodSync,
  cpSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join, relative, sep } from 'node:path'
import { bundledLicenses } from '../build/bundled-licenses.ts'
import { findPackages } from '../build/bundled-packages.ts'
import { NOTICES } from '../build/current-main.ts'
import { DIST, manifest, ROOT } from '../build/manifest.ts'
import { readSbom, toComponent, writeSbom, type SbomComponent } from '../build/sbom.ts'
import { checkBinaries } from './binaries.ts'
import { CLIENT_PACKAGES, writeClientPackages } from './client-packages.ts'
import { addShippedCache } from './shipped-cache.ts'
import { installForTarget } from './target-packages.ts'
import { findTarget, HOST_TARGET, nodeFileName, type BuildTarget } from './targets.ts'

/** `kafkette docs` reads the pages, and `kafkette exercise` copies its starters. */
const PACKAGE_FILES = [
  'package.json',
  'dist',
  'docs',
  'examples/exercises',
  'README.md',
  'CHANGELOG.md',
  'SECURITY.md',
]
/** Addons for other C libraries and Node releases, and files that only developers read. */
const UNUSED_IN_PACKAGES = /musl|\.abi\d+\.|README\.md$|\.d\.ts$|^\.package-lock/
/** The licenses of the C libraries in the lmdb addon. */
const ADDON_LICENSES = [
  'lmdb/libraries/liblmdb/COPYRIGHT',
  'lmdb/libraries/liblmdb/LICENSE',
  'lz4/lib/LICENSE',
]
const WINDOWS_LAUNCHER = '@"%~dp0node.exe" "%~dp0package\\dist\\cli\\main.js" %*\r\n'

/** Replaces `directory` with the self-contained build for one target. `dist` must be current. */
export function assemble(target: BuildTarget, directory: string): void {
  const packageRoot = join(directory, 'package')
  const nodeModules = join(packageRoot, 'node_modules')
  rmSync(directory, { recursive: true, force: true })
  mkdirSync(directory, { recursive: true })

  copyPackage(target, packageRoot)
  copyTree(
    installForTarget(ROOT, target),
    nodeModules,
    (path) => !UNUSED_IN_PACKAGES.test(path) && !CLIENT_PACKAGES.includes(path),
  )
  const clientModules = writeClientPackages(nodeModules)

  writeLicenses(directory, target, bundledLicenses(clientModules))
  const installed = globSync('**/package.json', { cwd: nodeModules }).map((file) =>
    join(nodeModules, file),
  )
  const added = findPackages([...installed, ...clientModules]).map(toComponent)
  writeSbom(directory, [describeNode(target), ...readSbom(DIST), ...added])

  const node = join(directory, nodeFileName(target))
  copyProgram(join(installNode(target), 'bin', basename(node)), node)
  if (target.os === 'win32') writeFileSync(join(directory, 'kafkette.cmd'), WINDOWS_LAUNCHER)
  else copyProgram(join(import.meta.dirname, 'kafkette'), join(directory, 'kafkette'))

  checkBinaries(directory, target)
  if (target.name === HOST_TARGET) addShippedCache(node, packageRoot)
}

function installNode(target: BuildTarget): string {
  return join(installForTarget(join(import.meta.dirname, 'runtime'), target), target.nodePackage)
}

/** Vulnerability databases know Node by its CPE name, not by the npm package that carries it. */
function describeNode(target: BuildTarget): SbomComponent {
  const { version } = findPackages([join(installNode(target), 'package.json')])[0]!
  const cpe = `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`
  return { type: 'platform', name: 'Node.js', version, purl: `pkg:generic/node@${version}`, cpe }
}

function copyPackage(target: BuildTarget, packageRoot: string): void {
  const isNeeded = (path: string): boolean =>
    path !== 'types' &&
    !manifest.files.includes(`!docs/${path}`) &&
    (basename(dirname(path)) !== 'prebuilds' || basename(path) === target.name)
  for (const file of PACKAGE_FILES) copyTree(join(ROOT, file), join(packageRoot, file), isNeeded)
}

/** `isNeeded` gets each path relative to `from`, with forward slashes. */
function copyTree(from: string, to: string, isNeeded: (path: string) => boolean): void {
  const filter = (source: string): boolean => isNeeded(relative(from, source).replaceAll(sep, '/'))
  cpSync(from, to, { recursive: true, filter })
}

function copyProgram(from: string, to: string): void {
  cpSync(from, to)
  chmodSync(to, 0o755)
}

function writeLicenses(directory: string, target: BuildTarget, clientLicenses: string): void {
  for (const file of ['LICENSE', 'NOTICE']) cpSync(join(ROOT, file), join(directory, file))
  const read = (...path: string[]): string => readFileSync(join(...path), 'utf8')
  const texts = [
    'The wrappers of the native addons in package/node_modules have their own license files.',
    // Node's package for Windows lacks this file.
    read(installNode(target.os === 'win32' ? findTarget('linux-x64') : target), 'LICENSE'),
    ...ADDON_LICENSES.map((file) => read(ROOT, 'node_modules/lmdb/dependencies', file)),
    clientLicenses,
    read(NOTICES),
  ]
  writeFileSync(join(directory, basename(NOTICES)), texts.join(`\n${'='.repeat(80)}\n\n`))
}
