import type { Config } from '../../src/base/config-def.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { isUuid } from '../../src/base/uuid.ts'
import {
  defaultFeatures,
  highestLevelOf,
  METADATA_VERSION_LEVEL,
  selectedRelease,
  standaloneVoter,
  type FirstVoter,
} from '../../fixture/internal.ts'
import { KNOWN_FEATURES, METADATA, metadataName } from '../features/feature-levels.ts'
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

const VOTER = /^(\d+)@(\[[^\]]+\]|[^:]+):(\d+):([\w-]{22})$/

/**
 * The voters to write to the metadata directory, or null for a static quorum or a broker. Throws a
 * FORMAT error, with Kafka's message where it has one.
 */
export function initialVoters(config: Config, flags: VoterFlags): readonly FirstVoter[] | null {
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
  if (listed !== null) return parseVoters(listed)
  if (standalone === true) return [ownVoter(config, isController)]
  if (hasVoters || !isController) return null
  throw initialControllers === false
    ? formatError(
        '--no-initial-controllers: a controller cannot join a running quorum. Set ' +
          'controller.quorum.voters, or format with --standalone or --initial-controllers.',
      )
    : formatError(
        'Because controller.quorum.voters is not set on this controller, you must specify one of the following: ' +
          '--standalone, --initial-controllers, or --no-initial-controllers.',
      )
}

/** The feature levels to write, excluding metadata.version. Rejects unsupported levels. */
export function chosenFeatures(
  config: Config,
  flags: FormatFlags,
  isDynamic: boolean,
): ReadonlyMap<string, number> {
  const levels = new Map(defaultFeatures(config))
  const release = flags.releaseVersion
  const accepted = acceptedMetadataLevels(config)
  const names = accepted.map(metadataName)
  // Kafka's tools also accept a name without its IV suffix.
  if (
    release !== undefined &&
    !names.some((name) => name === release || name.startsWith(`${release}-`))
  ) {
    throw formatError(
      `Unknown metadata.version '${release}'. Supported metadata.version are: ${names.join(', ')}`,
    )
  }
  for (const entry of flags.feature ?? []) {
    const [feature = '', wanted = ''] = entry.split('=')
    if (!/^\d+$/.test(wanted)) {
      throw formatError(`Can't parse feature=level string ${entry}. equals sign not found.`)
    }
    if (feature === 'kraft.version') checkKraftVersion(wanted, isDynamic)
    else if (feature === 'metadata.version') {
      if (!accepted.includes(Number(wanted)))
        throw formatError(`metadata.version ${wanted} is not supported; use ${accepted[0]}.`)
    } else if (!KNOWN_FEATURES.includes(feature)) {
      throw formatError(
        `Unsupported feature: ${feature}. Supported features are: ${KNOWN_FEATURES.join(', ')}`,
      )
    } else if (Number(wanted) > highestLevelOf(feature)) {
      const highest = highestLevelOf(feature)
      throw formatError(
        `${feature}=${wanted} is not supported by this version, the highest is ${feature}=${highest}.`,
      )
    } else levels.set(feature, Number(wanted))
  }
  return new Map([...levels].filter(([, featureLevel]) => featureLevel > 0))
}

/** Both levels have the same effect: the default is stored, and the release limits it. */
function acceptedMetadataLevels(config: Config): readonly number[] {
  const own =
    selectedRelease(config.originals).table?.features[METADATA]?.max ?? METADATA_VERSION_LEVEL
  return own < METADATA_VERSION_LEVEL ? [own, METADATA_VERSION_LEVEL] : [METADATA_VERSION_LEVEL]
}

function checkKraftVersion(wanted: string, isDynamic: boolean): void {
  if (isDynamic === (wanted === '1') && Number(wanted) <= 1) return
  throw formatError(
    isDynamic
      ? `Cannot set kraft.version to ${wanted} if one of the flags --standalone or --initial-controllers is used.`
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

function parseVoters(text: string): readonly FirstVoter[] {
  return text.split(',').map((entry) => {
    const found = VOTER.exec(entry.trim())
    const directoryId = found?.[4] ?? ''
    if (found === null || !isUuid(directoryId)) {
      throw formatError(`--initial-controllers: expected id@host:port:directory, not "${entry}"`)
    }
    const [, id, host = '', port] = found
    return {
      nodeId: Number(id),
      host: host.replaceAll(/[[\]]/g, ''),
      port: Number(port),
      directoryId,
    }
  })
}

/** This controller as a voter, at its advertised address. */
function ownVoter(config: Config, isController: boolean): FirstVoter {
  if (!isController) throw formatError('You can only use --standalone on a controller.')
  return standaloneVoter(config)
}

export function formatError(message: string): KafketteError {
  return new KafketteError('FORMAT', message)
}
