import { readFileSync } from 'node:fs'

/** Version of this package, from its package.json. */
export const VERSION: string = readVersion()

function readVersion(): string {
  for (const path of ['../package.json', '../../package.json']) {
    try {
      const text = readFileSync(new URL(path, import.meta.url), 'utf8')
      return (JSON.parse(text) as { version: string }).version
    } catch {
      // In dist this file lies one folder deeper than in the sources.
    }
  }
  return 'unknown'
}
