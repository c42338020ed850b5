import * as v from 'valibot'
import { MACHINE_ACTIONS } from '../../../dashboard/model/index.ts'
import {
  CONSUMER_SETTINGS,
  GROUP_PROTOCOLS,
  PRODUCER_SETTINGS,
  SANDBOX_LIMITS,
  TOPIC_SETTINGS,
} from '../../model/sandbox.ts'
import { expected, integer, object, oneOf, string } from '../../../src/base/value-schema.ts'
import { OFFERED_FAULTS } from './offered-faults.ts'

const { nameLength, textLength } = SANDBOX_LIMITS

const name = v.pipe(
  string,
  v.regex(
    new RegExp(`^[a-zA-Z0-9][\\w.-]{0,${nameLength - 1}}$`),
    expected(
      `a letter or digit, and up to ${nameLength - 1} more letters, digits, ".", "_" or "-"`,
    ),
  ),
)
const text = v.pipe(string, v.maxLength(textLength, expected(`at most ${textLength} characters`)))
const partitions = integer(1, SANDBOX_LIMITS.partitions)

/** One schema for each kind, because a union is told apart by literals. */
function actions<const Kind extends string, const Entries extends v.ObjectEntries>(
  kinds: readonly Kind[],
  entries: Entries,
) {
  return kinds.map((kind) => object({ kind: v.literal(kind), ...entries }))
}

/** The schemas of `SandboxAction`. The sandbox checks the value of a setting, and that names exist. */
export const SANDBOX_ACTIONS = [
  ...actions(['add-broker', 'add-worker', 'elect-preferred', 'repair', 'run-test'], {}),
  ...actions(['add-topic'], {
    topic: name,
    partitions,
    replicas: integer(1, SANDBOX_LIMITS.brokers),
  }),
  ...actions(['add-partitions'], { topic: name, partitions }),
  ...actions(['reassign', 'add-producer', 'add-source', 'add-sink'], { topic: name }),
  ...actions(['add-consumer'], { topic: name, group: name, protocol: oneOf(GROUP_PROTOCOLS) }),
  ...actions(['set'], {
    target: name,
    name: oneOf(Object.keys({ ...PRODUCER_SETTINGS, ...CONSUMER_SETTINGS })),
    value: text,
  }),
  ...actions(['set-topic'], {
    target: name,
    name: oneOf(Object.keys(TOPIC_SETTINGS)),
    value: text,
  }),
  ...actions(['send'], { target: name, key: v.nullable(text), value: text }),
  ...actions([...MACHINE_ACTIONS, 'remove'], { target: name }),
  ...actions(['inject'], { name: oneOf(OFFERED_FAULTS.map((each) => each.name)), target: name }),
  ...actions(['cut'], { target: name, from: name }),
  ...actions(['heal'], { target: name, from: v.optional(name) }),
] as const
