import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { build, type OutputChunk } from 'rolldown'
import { bundledLicenses } from './bundled-licenses.ts'
import { DIST, ROOT } from './manifest.ts'
import { KAFKAJS_ENTRY } from './page-kafkajs.ts'
import { bundleWorker } from './page-worker.ts'
import type { SourceMapWriter } from './source-maps.ts'

const CHART_STYLE = 'node_modules/uplot/dist/uPlot.min.css'
/** In the order of the cascade: the shared sheets come first. */
const STYLES = [
  'dashboard/app/styles/*.css',
  'dashboard/app/components/*.css',
  'teaching/app/lessons/*.css',
  'dashboard/app/{messages,panels}/*.css',
  'teaching/app/playground/**/*.css',
  '{dashboard,teaching}/app/**/*.css',
]

/** Writes the scripts, styles and notices that the pages inline. Returns the bundled modules. */
export async function writeDashboard(maps?: SourceMapWriter): Promise<readonly string[]> {
  const [app, worker] = await Promise.all([bundleApplication(maps), bundleWorker(maps)])
  if (/<\/script|<!--/i.test(app.code)) throw new Error('The script cannot be inlined in HTML')
  const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8')
  const sheets = new Set(STYLES.flatMap((pattern) => globSync(pattern, { cwd: ROOT }).sort()))
  const modules = [...app.moduleIds, ...worker.moduleIds, KAFKAJS_ENTRY]
  const assets = {
    'app.js': app.code,
    'app.css': [CHART_STYLE, ...sheets].map(read).join('\n'),
    'app-notices.txt': bundledLicenses(app.moduleIds),
    'playground-notices.txt': [read('NOTICE'), read('LICENSE'), bundledLicenses(modules)].join(
      '\n',
    ),
    'worker.js': worker.code,
  }

  const directory = join(DIST, 'dashboard')
  mkdirSync(directory, { recursive: true })
  for (const [name, text] of Object.entries(assets)) {
    // HTML parsers convert CRLF, which would change the hashes in the content security policy.
    const inlined = text.replaceAll('\r\n', '\n')
    // Compression saves over 3 MB in every installation.
    writeFileSync(join(directory, `${name}.gz`), gzipSync(inlined))
  }

  maps?.write('dashboard/app.js', app)
  maps?.write('dashboard/worker.js', worker)
  return modules
}

async function bundleApplication(maps: SourceMapWriter | undefined): Promise<OutputChunk> {
  const { output } = await build({
    input: 'teaching/app/main.tsx',
    cwd: ROOT,
    platform: 'browser',
    tsconfig: 'teaching/app/tsconfig.json',
    write: false,
    output: { ...maps?.outputOptions, format: 'esm', minify: true, comments: false },
  })
  return output[0]
}

if (import.meta.main) await writeDashboard()
