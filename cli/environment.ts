import { readFileSync } from 'node:fs'

export const VERSION: string = readVersion()

function readVersion(): string {
  for (const path of ['../package.json', '../../package.json']) {
    try {
      const text = readFileSync(new URL(path, import.meta.url), 'utf8')
      return (JSON.parse(text) as { version: string }).version
    } catch {
      // In dist/, this file is one directory deeper than in the source tree.
    }
  }
  return 'unknown'
}
