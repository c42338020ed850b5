import type { Config } from '../../src/base/config-def.ts'
import { trimValue } from '../../src/base/config-value.ts'
import { boundsOf, splitList, STICKY_ASSIGNOR } from '../group/group-config.ts'
import { releaseOf } from '../release/release.ts'
import { groupConfigDef } from './config.ts'

const RACK_AWARE_TAGS = 'streams.rack.aware.assignment.tags'
const DEAD_LETTER_TOPIC = 'errors.deadletterqueue.topic.name'
const ASSIGNOR = 'streams.assignor.name'

type Values = ReadonlyMap<string, string>

/** Checks a group's configs against the broker's and each other. Returns Kafka's message, or null. */
export function findGroupConfigProblem(config: Config, values: Values): string | null {
  const tags = splitList(values.get(RACK_AWARE_TAGS) ?? '')
  if (new Set(tags).size < tags.length) {
    return `${RACK_AWARE_TAGS} must not contain duplicate tag keys.`
  }
  if (trimValue(values.get(DEAD_LETTER_TOPIC) ?? '').startsWith('__')) {
    return `${DEAD_LETTER_TOPIC}: DLQ topic name must not start with '__'`
  }

  const problems = [
    ...[...values].map(([name, value]) => checkBounds(config, name, Number(value))),
    checkAssignor(config, values.get(ASSIGNOR)),
    ...['consumer', 'share', 'streams'].map((kind) => checkTimeouts(config, values, kind)),
  ]
  return problems.find((problem) => problem !== null) ?? null
}

/** Enforces the broker's bounds, such as `group.consumer.min.session.timeout.ms`. */
function checkBounds(config: Config, name: string, value: number): string | null {
  if (groupConfigDef.keys.get(name)?.type !== 'int') return null

  const { min, max } = boundsOf(name)
  const low = min === undefined ? -Infinity : config.int(min)
  const high = max === undefined ? Infinity : config.int(max)
  if (value >= low && value <= high) return null

  const hasNumbers = releaseOf(config).rules.reportsGroupConfigBounds
  if (hasNumbers && min !== undefined && max !== undefined) {
    return `${name} must be in the range ${low} to ${high} inclusive.`
  }
  return value < low
    ? `${name} must be greater than or equal to ${hasNumbers ? low : min}`
    : `${name} must be less than or equal to ${hasNumbers ? high : max}`
}

/** The names of custom assignors are unknown, because their classes cannot be loaded. */
function checkAssignor(config: Config, text: string | undefined): string | null {
  const name = trimValue(text ?? STICKY_ASSIGNOR)
  const hasCustom = config.list('group.streams.assignors').some((each) => each !== STICKY_ASSIGNOR)
  if (name === STICKY_ASSIGNOR || hasCustom) return null

  return `${ASSIGNOR} '${name}' is not a registered task assignor. Registered assignors are: [${STICKY_ASSIGNOR}].`
}

function checkTimeouts(config: Config, values: Values, kind: string): string | null {
  const session = `${kind}.session.timeout.ms`
  const heartbeat = `${kind}.heartbeat.interval.ms`
  const effective = (name: string): number =>
    Number(values.get(name) ?? config.int(`group.${name}`))

  return effective(session) > effective(heartbeat)
    ? null
    : `${session} must be greater than ${heartbeat}`
}
