import { METADATA_VERSION, metadataName } from '../../src/base/feature-levels.ts'
import type { Admin, FeaturesDescription } from '../../src/client/index.ts'
import { argumentToolCommand, connectionOf, runArgumentTool, textOf } from '../argument-tool.ts'
import { readProperties } from '../command-config.ts'
import { FEATURES_TOOL } from '../features/feature-arguments.ts'
import {
  featureDependencies,
  parseFeatureLevel,
  versionMapping,
} from '../features/feature-levels.ts'
import { updateFeatures, wantedLevels, type FeatureAction } from '../features/update-features.ts'
import type { ToolCommand, ToolIo } from '../kafka-tool.ts'
import { ArgumentError, type ParsedArguments } from '../options/argument-parser.ts'
import { withCallName } from '../tool-errors.ts'
import { withAdmin } from '../tool-admin.ts'

export function featuresCommand(): ToolCommand {
  const summary = 'Describe, upgrade and downgrade feature levels (kafka-features.sh).'
  return argumentToolCommand(FEATURES_TOOL, summary, runFeatures)
}

export function runFeatures(args: readonly string[], io: ToolIo): Promise<number> {
  return runArgumentTool(FEATURES_TOOL, args, io, (parsed) => run(parsed, io), 0, describeUsage)
}

function describeUsage({ message }: ArgumentError): readonly string[] {
  return [`Command line error: ${message}. Type --help for help.`]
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
    const text = (value: number): string =>
      name === METADATA_VERSION ? metadataName(value) : `${value}`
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
