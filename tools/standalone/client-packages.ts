import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { filterBundlerLog } from '../build/bundler-log.ts'
import { ROOT } from '../build/manifest.ts'

/** Users of the self-contained build may have no npm, so it includes the two common drivers. */
export const CLIENT_PACKAGES: readonly string[] = ['kafkajs', 'mysql2', 'pg']
/** Optional packages that the drivers try to load. */
const OPTIONAL = ['pg-native', 'cardinal']

/** Writes each client as one file instead of hundreds. Returns the bundled modules. */
export function writeClientPackages(nodeModules: string): readonly string[] {
  // The bundler has no synchronous API.
  const output = execFileSync(process.execPath, [import.meta.filename, nodeModules])
  return JSON.parse(output.toString()) as string[]
}

if (import.meta.main) console.log(JSON.stringify(await bundleClients(process.argv[2]!)))

async function bundleClients(nodeModules: string): Promise<readonly string[]> {
  const { build } = await import('rolldown')
  const { resolve } = createRequire(import.meta.url)
  const bundles = CLIENT_PACKAGES.map(async (name) => {
    const { output } = await build({
      input: resolve(name),
      cwd: ROOT,
      platform: 'node',
      external: OPTIONAL,
      onLog: filterBundlerLog,
      output: {
        file: join(nodeModules, name, 'index.js'),
        format: 'cjs',
        strict: false,
        comments: false,
      },
    })
    const text = readFileSync(join(ROOT, 'node_modules', name, 'package.json'), 'utf8')
    const identity = JSON.stringify(JSON.parse(text), ['name', 'version', 'license'])
    writeFileSync(join(nodeModules, name, 'package.json'), `${identity}\n`)
    return output[0].moduleIds
  })
  return (await Promise.all(bundles)).flat()
}
