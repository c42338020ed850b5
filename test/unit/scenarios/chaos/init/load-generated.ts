import { writeFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import type { Scenario } from '../../../../../scenarios/chaos/index.ts'

const ENTRY = new URL('../../../../../scenarios/chaos/index.ts', import.meta.url).href

/** Writes a generated scenario so that it imports this checkout's sources, and loads it. */
export async function loadGenerated(path: string, source: string): Promise<Scenario> {
  writeFileSync(path, source.replace('"kafkette/scenario"', JSON.stringify(ENTRY)))
  return ((await import(pathToFileURL(path).href)) as { default: Scenario }).default
}
