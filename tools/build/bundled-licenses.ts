import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { findPackages } from './bundled-packages.ts'
import { findCompiledLibraries, readLicense } from './compiled-libraries.ts'

const NAMES = /^(licen[cs]e|copying|notice)/i
const README_SECTION = /^#+ Licen[cs]e\b[^]*/im

/** Collects the license texts of the packages that these modules belong to. */
export function bundledLicenses(modules: readonly string[]): string {
  const packages = findPackages(modules)
  const texts = packages.map(({ folder, name, version, license }) => {
    const own = licenseTexts(folder)
    // The package's own LICENSE has the text of Apache-2.0.
    if (own.length === 0 && license !== 'Apache-2.0') {
      throw new Error(`Cannot bundle ${name}: it has no license text`)
    }
    return [`${name} ${version} (${license ?? 'see below'})`, ...own].join('\n\n')
  })
  for (const library of findCompiledLibraries(packages))
    texts.push(`${library.name} ${library.version} (${library.license})\n\n${readLicense(library)}`)

  const head = 'This package bundles the libraries below, each under its own license.'
  return `${[head, ...new Set(texts.sort())].join(`\n\n${'-'.repeat(80)}\n\n`)}\n`
}

/** A package without license files may have the text at the end of its README. */
function licenseTexts(folder: string): readonly string[] {
  const read = (names: RegExp): readonly string[] =>
    readdirSync(folder)
      .filter((file) => names.test(file))
      .map((file) => readFileSync(join(folder, file), 'utf8').trim())
  const files = read(NAMES)
  return files.length > 0
    ? files
    : read(/^readme/i).flatMap((text) => README_SECTION.exec(text) ?? [])
}
