import { trimValue } from '../../../src/base/config-value.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import type { Properties } from '../../api/plugin-types.ts'

const ARROW = '->'
/** Ignoring such a key could leave a connection unprotected. */
const SECURITY_NAME = /\.(security\.protocol|ssl\.|sasl\.)/

/** An ordered pair of cluster aliases. */
export interface ClusterPair {
  readonly source: string
  readonly target: string
}

export function flowName({ source, target }: ClusterPair): string {
  return `${source}${ARROW}${target}`
}

/** Throws `ConfigError` if the setting is present and is not a boolean. */
export function booleanSetting(properties: Properties, name: string, fallback: boolean): boolean {
  const text = properties[name]
  if (text === undefined) return fallback
  const value = trimValue(text).toLowerCase()
  if (value === 'true' || value === 'false') return value === 'true'
  const hint = text.includes('#') ? '. A comment needs its own line' : ''
  throw new ConfigError(`${name} is "${text}", expected true or false${hint}`)
}

/** As in Apache's selection of flows, an invalid value counts as false. */
export function isTrue(text: string | undefined, fallback = false): boolean {
  return text === undefined ? fallback : trimValue(text).toLowerCase() === 'true'
}

/** Receives a mistake with which Apache's MirrorMaker keeps running, and what follows from it. */
export type MistakeHandler = (problem: string, consequence: string) => void

export const rejectMistake: MistakeHandler = (problem) => {
  throw new ConfigError(problem)
}

/** Returns null after passing the message of a `ConfigError` to `onProblem`. */
export function unlessInvalid<T>(read: () => T, onProblem: (problem: string) => void): T | null {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    onProblem(error.message)
    return null
  }
}

/** Reports the invalid keys and values that select flows, and drops the keys that name no flow. */
export function checkFlowKeys(properties: Properties, onMistake: MistakeHandler): Properties {
  const aliases = clusterAliases(properties)
  const nameOf = (key: string, value: string): string => {
    // A space ends the key of a properties file, so the rest of "A -> B.enabled" is the value.
    if (key.endsWith(ARROW) || (aliases.includes(key) && value.startsWith(ARROW))) {
      throw new ConfigError(`The key that starts with "${key}" has a space beside "->". Remove it.`)
    }
    return parseFlowKey(key, aliases)?.name ?? key
  }
  const usable = Object.entries(properties).filter(([key, value]) => {
    const report = SECURITY_NAME.test(`${key} ${value}`) ? rejectMistake : onMistake
    const name = unlessInvalid(
      () => nameOf(key, value),
      (problem) => report(problem, 'The line is ignored'),
    )
    if (name === 'enabled' || name === 'emit.heartbeats.enabled') {
      unlessInvalid(
        () => booleanSetting(properties, key, false),
        (problem) => onMistake(problem, 'It counts as false'),
      )
    }
    return name !== null
  })
  return Object.fromEntries(usable)
}

/** The aliases in `clusters`. Throws `ConfigError` unless there are at least two. */
export function clusterAliases(properties: Properties): readonly string[] {
  const { clusters } = properties
  if (clusters === undefined) {
    throw new ConfigError(
      '"clusters" is missing. It lists the cluster aliases, as in "clusters = primary, backup".',
    )
  }
  const listed = clusters.split(',').map((alias) => alias.trim())
  const aliases = [...new Set(listed.filter((alias) => alias !== ''))]
  // An alias is part of the names of the internal topics.
  const illegal = aliases.find((alias) => !/^[\w.-]+$/.test(alias))
  if (illegal !== undefined) {
    throw new ConfigError(
      `clusters lists "${illegal}". Expected comma-separated aliases of letters, digits, ".", "_" and "-".`,
    )
  }
  if (aliases.length >= 2) return aliases
  throw new ConfigError(`clusters is "${clusters}", expected at least two comma-separated aliases`)
}

/** Splits `A->B.name`. Returns null for a key without an arrow. Throws `ConfigError`. */
export function parseFlowKey(
  key: string,
  aliases: readonly string[],
): { readonly flow: ClusterPair; readonly name: string } | null {
  const at = key.indexOf(ARROW)
  if (at < 0) return null
  const [source, rest] = [key.slice(0, at), key.slice(at + ARROW.length)]
  if (!aliases.includes(source)) throw unknownAlias(key, source, aliases)
  const target = leadingAlias(rest, aliases)
  if (target === null) {
    if (!aliases.includes(rest)) throw unknownAlias(key, rest.split('.')[0] ?? '', aliases)
    throw new ConfigError(`${key} names no setting. To enable the flow, set ${key}.enabled=true.`)
  }
  if (source === target) throw new ConfigError(`${key}: a cluster cannot be mirrored to itself`)
  return { flow: { source, target }, name: rest.slice(target.length + 1) }
}

/** An alias may contain dots, so a key belongs to the longest alias that it starts with. */
export function leadingAlias(key: string, aliases: readonly string[]): string | null {
  const matches = aliases.filter((alias) => key.startsWith(`${alias}.`))
  return matches.toSorted((a, b) => b.length - a.length)[0] ?? null
}

/**
 * The flows that get a herder: every ordered pair that is enabled or emits heartbeats. `targets`
 * (`--clusters`) keeps the flows into those clusters. Throws `ConfigError`.
 */
export function selectFlows(
  properties: Properties,
  targets: readonly string[] = [],
): readonly ClusterPair[] {
  const aliases = clusterAliases(properties)
  const unknown = targets.find((target) => !aliases.includes(target))
  if (unknown !== undefined) throw unknownAlias('--clusters', unknown, aliases)
  const hasHeartbeats = isTrue(properties['emit.heartbeats.enabled'], true)
  const flows = aliases
    .flatMap((source) => aliases.map((target) => ({ source, target })))
    .filter(({ source, target }) => source !== target)
    .filter(({ target }) => targets.length === 0 || targets.includes(target))
    .filter(
      (flow) =>
        isTrue(properties[`${flowName(flow)}.enabled`]) ||
        isTrue(properties[`${flowName(flow)}.emit.heartbeats.enabled`], hasHeartbeats),
    )
  if (flows.length > 0) return flows
  const target = targets[0] ?? aliases[1] ?? ''
  const example = flowName({ source: aliases.find((alias) => alias !== target) ?? '', target })
  const scope = targets.length === 0 ? '' : ` into ${targets.join(' or ')}`
  throw new ConfigError(`No flow${scope} is enabled. Enable one, as in ${example}.enabled=true.`)
}

function unknownAlias(where: string, alias: string, aliases: readonly string[]): ConfigError {
  // Any two short aliases are within a few edits of each other.
  const similar = aliases.filter(
    (each) => each.length > 2 || each.toLowerCase() === alias.toLowerCase(),
  )
  return new ConfigError(
    `${where}: unknown cluster alias "${alias}"${didYouMean(alias, similar)}; clusters lists ${aliases.join(', ')}`,
  )
}
