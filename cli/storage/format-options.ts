import type { Config } from '../../src/base/config-def.ts'
import { KafketteError } from '../../src/base/errors.ts'
import {
  defaultLevels,
  FEATURES,
  findUnmetDependency,
  KRAFT_VERSION,
  METADATA_NAMES,
  METADATA_VERSION,
  metadataName,
} from '../../src/base/feature-levels.ts'
import { isUuid } from '../../src/base/uuid.ts'
import {
  defaultFeatures,
  defaultMetadataLevel,
  highestLevelOf,
  Release,
  selectedRelease,
  standaloneVoter,
  type InitialVoter,
} from '../../fixture/internal.ts'
import { metadataLevel, metadataLevelAmong } from '../features/feature-levels.ts'
import type { ScramFlags } from '../secret-input.ts'

export interface FormatFlags extends ScramFlags {
  readonly config: string
  readonly clusterId: string
  readonly ignoreFormatted?: boolean
  readonly releaseVersion?: string
  readonly feature?: readonly string[]
  readonly standalone?: boolean
  /** The voters, or false for --no-initial-controllers. */
  readonly initialControllers?: string | boolean
}

type VoterFlags = Pick<FormatFlags, 'standalone' | 'initialControllers'>

const MAX_PORT = 65_535
const VOTER = /^(\d+)@(\[[^\]]+\]|[^:]+):(\d+):([\w-]{22})$/

/**
 * The voters to write to the metadata directory, or null if there are none. Throws a
 * FORMAT error, with Kafka's message where it has one.
 */
export function initialVoters(config: Config, flags: VoterFlags): readonly InitialVoter[] | null {
  const { standalone, initialControllers } = flags
  const isController = config.list('process.roles').includes('controller')
  const hasVoters = config.list('controller.quorum.voters').length > 0
  const listed = typeof initialControllers === 'string' ? initialControllers : null
  checkExclusiveFlags(flags)
  if (hasVoters && (standalone === true || listed !== null)) {
    throw formatError(
      'You cannot specify controller.quorum.voters and format the node with --initial-controllers or --standalone. ' +
        'If you want to use dynamic quorum, please remove controller.quorum.voters and specify ' +
        'controller.quorum.bootstrap.servers instead.',
    )
  }
  if (listed !== null) return parseVoters(listed, config)
  if (standalone === true) return [ownVoter(config, isController)]
  if (hasVoters || !isController || initialControllers === false) return null
  throw formatError(
    'Because controller.quorum.voters is not set on this controller, you must specify one of the following: ' +
      '--standalone, --initial-controllers, or --no-initial-controllers.',
  )
}

/** The feature levels to write. Rejects unsupported levels. */
export function chosenFeatures(config: Config, flags: FormatFlags): ReadonlyMap<string, number> {
  const isDynamic = config.list('controller.quorum.voters').length === 0
  const given = parseFeatures(flags.feature ?? [], isDynamic)
  const chosen = chosenMetadataLevel(config, flags, given.get(METADATA_VERSION))
  const levels = new Map([...initialLevels(config, chosen), ...given])
  levels.delete(KRAFT_VERSION)
  if (chosen === defaultMetadataLevel(config)) return enabledOnly(levels)

  // No release limits the levels of such a cluster, so this node must support them.
  const release = selectedRelease(config.originals)
  for (const [name, level] of levels) {
    checkLevel(release, name, level)
    const unmet = findUnmetDependency({ name, level }, chosen)
    if (unmet !== null) throw formatError(unmet)
  }
  return enabledOnly(levels)
}

function enabledOnly(levels: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
  return new Map([...levels].filter(([, level]) => level > 0))
}

function initialLevels(config: Config, metadata: number): Iterable<readonly [string, number]> {
  return metadata === defaultMetadataLevel(config)
    ? defaultFeatures(config)
    : defaultLevels(metadata).map(({ name, level }) => [name, level])
}

function parseFeatures(entries: readonly string[], isDynamic: boolean): Map<string, number> {
  const known = FEATURES.map(({ name }) => name).sort()
  const levels = new Map<string, number>()

  for (const entry of entries) {
    const [feature = '', wanted = ''] = entry.split('=')
    if (!/^\d+$/.test(wanted)) {
      throw formatError(`Can't parse feature=level string ${entry}. equals sign not found.`)
    }
    if (feature !== METADATA_VERSION && !known.includes(feature)) {
      throw formatError(
        `Unsupported feature: ${feature}. Supported features are: ${known.join(', ')}`,
      )
    }

    if (feature === KRAFT_VERSION) checkKraftVersion(wanted, isDynamic)
    else checkLevel(Release.of(null), feature, Number(wanted))
    levels.set(feature, Number(wanted))
  }
  return levels
}

function checkLevel(release: Release, feature: string, level: number): void {
  const highest = highestLevelOf(release, feature)
  if (level <= highest) return

  throw formatError(
    `${feature}=${level} is not supported by this version, the highest is ${feature}=${highest}.`,
  )
}

/** Every release accepts the default level, because it limits that level to its own. */
function chosenMetadataLevel(config: Config, flags: FormatFlags, given?: number): number {
  const highest = highestLevelOf(selectedRelease(config.originals), METADATA_VERSION)
  const names = METADATA_NAMES.filter((name) => {
    const level = metadataLevel(name)
    return level <= highest || level === defaultMetadataLevel(config)
  })

  const release = flags.releaseVersion ?? metadataName(given ?? defaultMetadataLevel(config))
  const level = metadataLevelAmong(names, release)
  if (given === undefined || given === level) return level

  throw formatError(
    'Use --release-version instead of --feature metadata.version=X to avoid ambiguity.',
  )
}

function checkKraftVersion(wanted: string, isDynamic: boolean): void {
  if (isDynamic === (wanted === '1') && Number(wanted) <= 1) return
  throw formatError(
    isDynamic
      ? `Cannot set kraft.version to ${wanted} if controller.quorum.voters is empty and one of the flags ` +
          '--standalone, --initial-controllers, or --no-initial-controllers is used.'
      : `Cannot set kraft.version to ${wanted} unless controller.quorum.voters is empty and one of the flags ` +
          '--standalone, --initial-controllers, or --no-initial-controllers is used.',
  )
}

function checkExclusiveFlags({ standalone, initialControllers }: VoterFlags): void {
  if (standalone !== true || initialControllers === undefined || initialControllers === true) return
  const other =
    initialControllers === false ? '--no-initial-controllers/-N' : '--initial-controllers/-I'
  throw formatError(`argument ${other}: not allowed with argument --standalone/-s`)
}

function parseVoters(text: string, config: Config): readonly InitialVoter[] {
  const name = config.list('controller.listener.names')[0]?.toUpperCase() ?? ''
  const voters = text.split(',').map((entry) => {
    const found = VOTER.exec(entry.trim())
    const directoryId = found?.[4] ?? ''
    if (found === null || !isUuid(directoryId) || Number(found[3]) > MAX_PORT) {
      throw formatError(`--initial-controllers: expected id@host:port:directory, not "${entry}"`)
    }
    const [, id, host = '', port] = found
    const endpoint = { name, host: host.replaceAll(/[[\]]/g, ''), port: Number(port) }
    return { id: Number(id), directoryId, endpoints: [endpoint] }
  })

  const repeated = voters.find(
    ({ id }, index) => voters.findIndex((each) => each.id === id) < index,
  )
  if (repeated !== undefined)
    throw formatError(`Node id ${repeated.id} was specified more than once.`)
  return voters
}

/** This controller as a voter, at its advertised address. */
function ownVoter(config: Config, isController: boolean): InitialVoter {
  if (!isController) throw formatError('You can only use --standalone on a controller.')
  return standaloneVoter(config)
}

export function formatError(message: string): KafketteError {
  return new KafketteError('FORMAT', message)
}
