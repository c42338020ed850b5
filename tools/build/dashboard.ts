import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'rolldown'
import { DIST, ROOT } from './manifest.ts'

const CHART_STYLE = 'node_modules/uplot/dist/uPlot.min.css'

/** Writes the script and the style sheet that every page inlines. Returns the bundled modules. */
export async function writeDashboard(): Promise<readonly string[]> {
  const directory = join(DIST, 'dashboard')
  const {
    output: [{ code, moduleIds }],
  } = await build({
    input: 'dashboard/main.tsx',
    cwd: ROOT,
    platform: 'browser',
    tsconfig: 'dashboard/tsconfig.json',
    write: false,
    output: { format: 'esm', minify: true, comments: false },
  })
  if (/<\/script|<!--/i.test(code)) throw new Error('The script cannot be inlined in HTML')
  const sheets = globSync('dashboard/**/*.css', { cwd: ROOT }).sort()
  const style = [CHART_STYLE, ...sheets].map((file) => readFileSync(join(ROOT, file), 'utf8'))
  mkdirSync(directory, { recursive: true })
  // HTML parsers convert CRLF, which would change the hashes in the content security policy.
  writeFileSync(join(directory, 'app.js'), code.replaceAll('\r\n', '\n'))
  writeFileSync(join(directory, 'app.css'), style.join('\n').replaceAll('\r\n', '\n'))
  return moduleIds
}

if (import.meta.main) await writeDashboard()
