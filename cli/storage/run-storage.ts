import type { Config } from '../../src/base/config-def.ts'
import { KafketteError, messageOf } from '../../src/base/errors.ts'
import { randomUuid } from '../../src/base/uuid.ts'
import { NodeRandom } from '../../src/real/node-random.ts'
import { readPropertiesFile } from '../../src/real/properties-file.ts'
import { printWarning } from '../print-problem.ts'
import { readScramArguments } from '../secret-input.ts'
import type { FormatFlags } from './format-options.ts'

/** Kafka's storage tool exits with 1 for every error. */
const FAILED = 1

export function runRandomUuid(): void {
  const random = new NodeRandom()
  process.stdout.write(`${randomUuid((count) => random.bytes(count))}\n`)
}

export async function runInfo(file: string): Promise<void> {
  await reportErrors(async () => {
    const { storageReport } = await import('./storage-report.ts')
    const { lines, isValid } = storageReport(await readServerConfig(file))
    process.stdout.write(`${lines.join('\n')}\n`)
    if (!isValid) process.exitCode = FAILED
  })
}

export async function runVersionMapping(release: string | null): Promise<void> {
  await reportErrors(async () => {
    const { versionMapping } = await import('../features/feature-levels.ts')
    process.stdout.write(`${versionMapping(release).join('\n')}\n`)
  })
}

export async function runFeatureDependencies(features: readonly string[]): Promise<void> {
  await reportErrors(async () => {
    const { featureDependencies, parseFeatureLevel } = await import('../features/feature-levels.ts')
    for (const text of features) {
      process.stdout.write(`${featureDependencies(parseFeatureLevel(text)).join('\n')}\n`)
    }
  })
}

export async function runFormat(flags: FormatFlags): Promise<void> {
  await reportErrors(async () => {
    const { formatStorage } = await import('../../fixture/internal.ts')
    const { chosenFeatures, initialVoters } = await import('./format-options.ts')
    const { scramCredential } = await import('./scram-argument.ts')
    const config = await readServerConfig(flags.config)
    const voters = initialVoters(config, flags)
    formatStorage({
      config,
      clusterId: flags.clusterId,
      ignoreFormatted: flags.ignoreFormatted === true,
      voters,
      features: chosenFeatures(config, flags),
      credentials: readScramArguments(flags).map(scramCredential),
      print: (line) => process.stdout.write(`${line}\n`),
    })
  })
}

async function readServerConfig(file: string): Promise<Config> {
  const { parseServerProperties, resolveBrokerSettings } = await import('../../fixture/internal.ts')
  return parseServerProperties(resolveBrokerSettings(readPropertiesFile(file), printWarning))
}

async function reportErrors(action: () => Promise<void>): Promise<void> {
  try {
    await action()
  } catch (error) {
    if (!(error instanceof KafketteError)) throw error
    process.stderr.write(`${messageOf(error)}\n`)
    process.exitCode = FAILED
  }
}
