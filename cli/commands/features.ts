import { KafketteError } from '../../src/base/errors.ts'
import type { Admin, FeaturesDescription } from '../../src/client/index.ts'
import { argumentToolCommand, connectionOf, textOf, withAdmin } from '../argument-tool.ts'
import { readProperties } from '../command-config.ts'
import { FEATURES_TOOL } from '../features/feature-arguments.ts'
import {
  featureDependencies,
  METADATA,
  metadataName,
  parseFeatureLevel,
  versionMapping,
} from '../features/feature-levels.ts'
import { updateFeatures, wantedLevels, type FeatureAction } from '../features/update-features.ts'
import { explain, type ToolCommand, type ToolIo } from '../kafka-tool.ts'
import {
  ArgumentError,
  HelpRequested,
  parseArguments,
  type ParsedArguments,
} from '../options/argument-parser.ts'
import { executionMessage, withCallName } from '../tool-errors.ts'

const FAILED = 1

export function featuresCommand(): ToolCommand {
  const summary = 'Describe, upgrade and downgrade feature levels (kafka-features.sh).'
  return argumentToolCommand(FEATURES_TOOL, summary, runFeatures)
}

export async function runFeatures(args: readonly string[], io: ToolIo): Promise<number> {
  try {
    await run(parseArguments(FEATURES_TOOL, args), io)
    return 0
  } catch (error) {
    if (error instanceof HelpRequested) {
      io.out(error.message)
      return 0
    }
    if (!(error instanceof KafketteError)) throw error
    if (error instanceof ArgumentError) {
      io.err(`Command line error: ${error.message}. Type --help for help.`)
      if (error.hint !== null) io.err(error.hint)
    } else {
      io.err(executionMessage(error))
      explain(error, io)
    }
    return FAILED
  }
}

async function run(parsed: ParsedArguments, io: ToolIo): Promise<void> {
  const { command, values, repeated } = parsed
  if (command === 'version-mapping') {
    for (const line of versionMapping(textOf(values, 'release-version'))) io.out(line)
    return
  }
  if (command === 'feature-dependencies') {
    for (const text of repeated.get('feature') ?? []) {
      for (const line of featureDependencies(parseFeatureLevel(text))) io.out(line)
    }
    return
  }
  if (!values.has('bootstrap-server') && !values.has('bootstrap-controller')) {
    const problem = 'You must specify either --bootstrap-controller or --bootstrap-server.'
    throw new ArgumentError(problem, '')
  }
  const file = textOf(values, 'command-config')
  const connection = connectionOf(parsed, file === null ? {} : readProperties(file))
  await withAdmin(connection, io, (admin) => act(admin, parsed, io))
}

async function act(admin: Admin, parsed: ParsedArguments, io: ToolIo): Promise<void> {
  const { command, values } = parsed
  if (command === 'describe') {
    const node = textOf(values, 'node-id')
    const description = admin.features.describe(node === null ? 'any' : Number(node))
    for (const line of featureLines(await withCallName('describeFeatures', description)))
      io.out(line)
    return
  }
  const action = command as FeatureAction
  const levels = wantedLevels(action, parsed, io)
  const options = { isDry: values.has('dry-run'), isUnsafe: values.has('unsafe') }
  await updateFeatures(admin, action, levels, options, io)
}

const NAME_WIDTH = 42
const VALUE_WIDTH = 17

function featureLines({ epoch, features }: FeaturesDescription): readonly string[] {
  return features.map(({ name, supported, level }) => {
    const text = (value: number): string => (name === METADATA ? metadataName(value) : `${value}`)
    const [min, max] = supported ?? [0, 0]
    return [
      `Feature: ${name.padEnd(NAME_WIDTH)}`,
      `SupportedMinVersion: ${text(min).padEnd(VALUE_WIDTH)}`,
      `SupportedMaxVersion: ${text(max).padEnd(VALUE_WIDTH)}`,
      `FinalizedVersionLevel: ${text(level).padEnd(VALUE_WIDTH)}`,
      `Epoch: ${epoch < 0 ? '-' : epoch}`,
    ].join('')
  })
}
