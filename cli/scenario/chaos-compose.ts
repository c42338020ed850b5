import { hash } from 'node:crypto'
import type { TopicsOption } from '../../fixture/index.ts'
import { composeSettings } from '../../scenarios/chaos/index.ts'
import { printWarning } from '../print-problem.ts'
import { INTERRUPTED, listenForShutdown, REPEAT_GRACE_MS } from '../shutdown.ts'
import { readAppSettings, type AppSettings } from './app-settings.ts'
import type { ChaosFlags } from './chaos-flags.ts'

const DIGEST_LENGTH = 8

export interface ChaosSettings extends AppSettings {
  /** The topics of a Compose project, and those that flags name. */
  readonly topics?: TopicsOption
}

/**
 * Reads the flags' settings, on top of those of any Compose project. The returned flags are for the
 * Rerun line. Exits if it is interrupted.
 */
export async function readChaosSettings(
  flags: ChaosFlags,
): Promise<{ readonly flags: ChaosFlags; readonly settings: ChaosSettings }> {
  const own = readAppSettings(flags)
  const { cluster } = own
  const { compose, skip, composePartial: partial, partitions, timeout } = flags
  if (compose === undefined) return { flags, settings: own }

  // A scenario for connectors decides itself whether their topic is created in advance.
  const checked = flags.connector === undefined ? [flags.input, flags.output, flags.deadLetter] : []
  const names = [...checked, flags.topic]
    .flatMap((each) => each ?? [])
    .filter((name) => name !== '*')
  const given = {
    cluster: { ...cluster, registry: cluster.registry || undefined },
    topics: Object.fromEntries(names.map((name) => [name, {}])),
  }

  const stop = listenForShutdown({ stopsOnStdinEnd: false, repeatGraceMs: REPEAT_GRACE_MS })
  const options = { ...given, skip, partial, partitions, timeout, signal: stop.signal }
  const settings = await composeSettings(compose, options).finally(() => {
    stop.release()
    if (stop.signal.aborted) process.exit(INTERRUPTED)
  })

  // The flags' own settings are left out, because they may hold passwords.
  const { brokers, protocol, properties = {} } = settings.cluster
  const taken = Object.entries(properties).filter(
    ([name]) => cluster.properties?.[name] === undefined,
  )
  const text = JSON.stringify([brokers, protocol, taken, settings.topics])
  const composeDigest = hash('sha256', text).slice(0, DIGEST_LENGTH)
  if ((flags.composeDigest ?? composeDigest) !== composeDigest) {
    printWarning(
      'The topics or settings differ from those of the original run; check the Compose files, their scripts and their variables',
    )
  }

  return { flags: { ...flags, composeDigest }, settings: { ...own, ...settings } }
}
