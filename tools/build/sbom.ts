// The software bill of materials, in CycloneDX format. A user's lock file does not list the bundled
// libraries, so vulnerability scanners need this file to see them.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findPackages, type InstalledPackage } from './bundled-packages.ts'
import { findCompiledLibraries } from './compiled-libraries.ts'
import { DIST, manifest } from './manifest.ts'

export const SBOM_FILE = 'sbom.cdx.json'

export interface SbomComponent {
  readonly type: 'library' | 'platform'
  readonly name: string
  readonly version: string
  readonly purl: string
  readonly cpe?: string
  readonly licenses?: readonly { readonly expression: string }[] | undefined
}

/** Lists the libraries of these bundled modules in `dist`. */
export function writePackageSbom(modules: readonly string[]): void {
  const packages = findPackages(modules)
  rejectDevelopmentTools(packages)

  const compiled = findCompiledLibraries(packages).map((library) => ({
    ...toComponent(library),
    purl: library.purl,
  }))
  writeSbom(DIST, [...packages.map(toComponent), ...compiled])
}

/** Libraries and tools are both devDependencies, so a stray import would ship a tool. */
export function rejectDevelopmentTools(packages: readonly InstalledPackage[]): void {
  const tool = packages.find(
    ({ name }) => name in manifest.devDependencies && !manifest.bundledLibraries.includes(name),
  )
  if (tool === undefined) return

  throw new Error(
    `The build includes the development tool ${tool.name}. Remove the import, or add the name ` +
      'to "bundledLibraries" in package.json',
  )
}

export function toComponent({
  name,
  version,
  license,
}: Omit<InstalledPackage, 'folder'>): SbomComponent {
  return {
    type: 'library',
    name,
    version,
    purl: `pkg:npm/${name.replace('@', '%40')}@${encodeURIComponent(version)}`,
    licenses: license === undefined ? undefined : [{ expression: license }],
  }
}

/** The file has no timestamp or serial number, so the same components give the same bytes. */
export function writeSbom(directory: string, components: readonly SbomComponent[]): void {
  const byPurl = new Map(components.map((component) => [component.purl, component]))
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: toComponent(manifest) },
    components: [...byPurl.keys()].sort().map((purl) => byPurl.get(purl)),
  }
  writeFileSync(join(directory, SBOM_FILE), `${JSON.stringify(sbom, null, 2)}\n`)
}

export function readSbom(directory: string): readonly SbomComponent[] {
  const text = readFileSync(join(directory, SBOM_FILE), 'utf8')
  return (JSON.parse(text) as { readonly components: readonly SbomComponent[] }).components
}
