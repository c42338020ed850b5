// A page cannot compile code, so its script has the files of kafkajs as functions.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { bindSource, SANDBOX_GLOBALS } from '../../scenarios/sandbox/commonjs-package.ts'

export const KAFKAJS_ENTRY = createRequire(import.meta.url).resolve('kafkajs')

/** The source of `FILES` in scenarios/campaigns/kafkajs/platform.browser.ts. */
export function kafkajsFiles(): string {
  const files = [KAFKAJS_ENTRY]
  const rows: string[] = []
  for (const file of files) {
    const text = readFileSync(file, 'utf8')
    const required: Record<string, number> = {}
    for (const [, path = ''] of text.matchAll(/\brequire\('(\.[^']*)'\)/g)) {
      const target = createRequire(file).resolve(path)
      if (!files.includes(target)) files.push(target)
      required[path] = files.indexOf(target)
    }
    const bind = `function (${SANDBOX_GLOBALS.join(', ')}) {${bindSource(file, text)}}`
    rows.push(`[${bind}, ${JSON.stringify(required)}]`)
  }
  return `const FILES = [${rows.join(',\n')}]`
}
