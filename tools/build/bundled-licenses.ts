import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

const NAMES = /^(licen[cs]e|copying|notice)/i

/** Collects the license texts of the packages that these modules belong to. */
export function bundledLicenses(modules: readonly string[]): string {
  const folders = new Set(
    modules
      .filter((id) => /[\\/]node_modules[\\/]/.test(id))
      .map((id) => packageFolder(dirname(id))),
  )
  const texts = [...folders].map((folder) => {
    const { name, version, license } = JSON.parse(
      readFileSync(join(folder, 'package.json'), 'utf8'),
    ) as { readonly name: string; readonly version: string; readonly license?: string }
    const files = readdirSync(folder).filter((file) => NAMES.test(file))
    if (files.length === 0) throw new Error(`Cannot bundle ${name}: it has no license file`)
    const own = files.map((file) => readFileSync(join(folder, file), 'utf8').trim())
    return [`${name} ${version} (${license ?? 'see below'})`, ...own].join('\n\n')
  })
  const head = 'This package bundles the libraries below, each under its own license.'
  return `${[head, ...new Set(texts.sort())].join(`\n\n${'-'.repeat(80)}\n\n`)}\n`
}

/** Skips the versionless package.json files that some packages have in subfolders. */
function packageFolder(folder: string): string {
  const file = join(folder, 'package.json')
  const isPackage = existsSync(file) && readFileSync(file, 'utf8').includes('"version"')
  return isPackage ? folder : packageFolder(dirname(folder))
}
