import {
  configDefsOf,
  DEFAULT_RELEASE,
  parseRelease,
  Release,
  RELEASE_SETTING,
} from '../../fixture/internal.ts'
import type { Draft } from './draft.ts'
import { releaseOfImage } from './image-release.ts'
import type { Properties, ReleaseChoice } from './service.ts'

/** Unlike other `KAFKA_*` variables, this one applies to every image. */
export const RELEASE_VARIABLE = 'KAFKA_KAFKETTE_PROTOCOL_VERSION'

/** Sets the release: that of `--protocol`, the broker's own setting or its image, in this order. */
export function selectRelease(draft: Draft, protocol: string | undefined): ReleaseChoice {
  const sources = [
    ['--protocol', protocol],
    [draft.variables.get(RELEASE_SETTING) ?? RELEASE_SETTING, draft.take(RELEASE_SETTING)],
    [RELEASE_VARIABLE, draft.variable(RELEASE_VARIABLE)],
  ] as const
  const [source, version] = sources.find(([, value]) => value !== undefined) ?? []

  const choice: ReleaseChoice =
    source === undefined
      ? releaseThatStarts(draft)
      : { name: parseRelease(version, source), reason: `${source} is ${version}`, level: 'info' }

  if (choice.name !== DEFAULT_RELEASE) draft.properties[RELEASE_SETTING] = choice.name
  return choice
}

/** Whether the release that a node's properties select has this broker config. */
export function releaseHas(node: Properties, name: string): boolean {
  return configDefsOf(Release.of(node[RELEASE_SETTING] ?? null)).broker.keys.has(name)
}

/** Omits the defaults that only later releases have. */
export function defaultsFor(node: Properties, defaults: Properties): Properties {
  return Object.fromEntries(Object.entries(defaults).filter(([name]) => releaseHas(node, name)))
}

/** Falls back to the default release if only that accepts the broker's settings. */
function releaseThatStarts({ service, properties }: Draft): ReleaseChoice {
  const choice = releaseOfImage(service.image)
  const { settings } = configDefsOf(Release.of(choice.name))
  const current = configDefsOf(Release.of(null)).settings

  const [rejected] =
    Object.entries(properties).find(
      ([name, text]) =>
        settings.problemWith(name, text) !== null && current.problemWith(name, text) === null,
    ) ?? []
  if (rejected === undefined) return choice

  const reason = `the image's Kafka ${choice.name} would not start with this value of ${rejected}`
  return { name: DEFAULT_RELEASE, reason, level: 'warning' }
}
