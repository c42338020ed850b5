import {
  defaultLevels,
  METADATA_VERSION,
  upgradeLevels,
  type FeatureLevel,
} from '../../src/base/feature-levels.ts'
import { KafkaError, type Admin } from '../../src/client/index.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedArguments } from '../options/argument-parser.ts'
import { withCallName, ToolError } from '../tool-errors.ts'
import { metadataLevel, parseFeatureLevel } from './feature-levels.ts'

export type FeatureAction = 'upgrade' | 'downgrade' | 'disable'

/** The requested levels, sorted by name. Throws `ToolError`. */
export function wantedLevels(
  action: FeatureAction,
  { values, repeated }: ParsedArguments,
  io: ToolIo,
): readonly FeatureLevel[] {
  const features = repeated.get('feature') ?? []
  const metadata = values.get('metadata')
  const release = values.get('release-version')
  if (release !== undefined && (metadata !== undefined || features.length > 0)) {
    throw new ToolError('Can not specify `release-version` with other feature flags.')
  }
  const levels = new Map<string, number>()
  if (metadata !== undefined) {
    io.out(' `metadata` flag is deprecated and may be removed in a future release.')
    levels.set(METADATA_VERSION, metadataLevel(String(metadata)))
  }
  if (release !== undefined) {
    const levelsOf = action === 'upgrade' ? upgradeLevels : defaultLevels
    for (const { name, level } of levelsOf(metadataLevel(String(release)))) levels.set(name, level)
  }
  for (const text of features) {
    const wanted = action === 'disable' ? { name: text, level: 0 } : parseFeatureLevel(text)
    if (levels.has(wanted.name)) {
      throw new ToolError(`Feature ${wanted.name} was specified more than once.`)
    }
    levels.set(wanted.name, wanted.level)
  }
  if (levels.size === 0) throw new ToolError(`You must specify at least one feature to ${action}`)
  return [...levels]
    .map(([name, level]) => ({ name, level }))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** The update is atomic. On failure, prints the reason and throws `ToolError`. */
export async function updateFeatures(
  admin: Admin,
  action: FeatureAction,
  levels: readonly FeatureLevel[],
  options: { readonly isDry: boolean; readonly isUnsafe: boolean },
  io: ToolIo,
): Promise<void> {
  const { isDry, isUnsafe } = options
  const downgrade = isUnsafe ? 'unsafe-downgrade' : 'safe-downgrade'
  const type = action === 'upgrade' ? action : downgrade
  const what = ({ name, level }: FeatureLevel): string =>
    action === 'disable' ? `${action} ${name}` : `${action} ${name} to ${level}`
  try {
    const update = admin.features.update(levels, type, { validateOnly: isDry })
    await withCallName('updateFeatures', update)
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    const failed = isDry ? 'Can not' : 'Could not'
    for (const each of levels) io.out(`${failed} ${what(each)}. ${error.message}`)
    throw new ToolError(`${levels.length} out of ${levels.length} operation(s) failed.`)
  }
  const done = isDry ? `can be ${action}d` : `was ${action}d`
  for (const { name, level } of levels) {
    io.out(action === 'disable' ? `${name} ${done}.` : `${name} ${done} to ${level}.`)
  }
}
