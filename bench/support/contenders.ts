import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  ApacheKafka,
  kafketteDistribution,
  MissingRequirementError,
  type Distribution,
} from '../../fixture/launch/index.ts'
import { removeTree } from '../../src/real/remove-files.ts'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
export const BUILT_MAIN = new URL('../../dist/cli/main.js', import.meta.url)

/** Brings `dist` up to date, and removes its code cache, so that a first start is a cold one. */
export function buildPackage(): void {
  const args = ['run', 'build', '--', '--if-stale', '--no-declarations']
  execFileSync('npm', args, { cwd: ROOT, stdio: ['ignore', 'ignore', 'inherit'] })
  removeTree(join(ROOT, 'node_modules/.cache/kafkette'))
}

/** Returns a fresh build of Kafkette, and Apache Kafka if Java and Maven are installed. */
export async function contenders(withKafka: boolean): Promise<readonly Distribution[]> {
  buildPackage()
  const kafkette = kafketteDistribution(fileURLToPath(BUILT_MAIN))
  if (!withKafka) return [kafkette]
  try {
    return [kafkette, (await ApacheKafka.find()).withProductionFlags()]
  } catch (error) {
    if (!(error instanceof MissingRequirementError)) throw error
    process.stderr.write(`Measuring Kafkette only. ${error.message}\n`)
    return [kafkette]
  }
}
