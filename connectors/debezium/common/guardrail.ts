import {
  ConnectError,
  followsJava,
  warnOnce,
  type PluginContext,
  type SettingTable,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { DEBEZIUM } from './java-validation.ts'

/** Both settings are strings, because only strict mode rejects an invalid value. */
export const GUARDRAIL_SETTINGS = {
  'guardrail.collections.max': {
    type: 'string',
    default: '0',
    documentation: 'The number of tables that the connector may track. 0 means no limit.',
  },
  'guardrail.collections.limit.action': {
    type: 'string',
    default: 'warn',
    documentation: 'warn or fail. More tables than the limit fail the task only in strict mode.',
  },
} as const satisfies SettingTable

/** `countTables` is called only if there is a limit. */
export async function checkGuardrail(
  values: ValuesOf<typeof GUARDRAIL_SETTINGS>,
  context: PluginContext,
  countTables: () => number | Promise<number>,
): Promise<void> {
  const max = Number(values['guardrail.collections.max'])
  const count = max > 0 ? await countTables() : 0
  if (count === 0 || count <= max) return
  const problem = `The connector tracks ${count} tables, but guardrail.collections.max is ${max}.`
  if (values['guardrail.collections.limit.action'].toLowerCase() !== 'fail') {
    warnOnce(context, problem)
  } else if (followsJava(context, `${problem} The task continues, but fails in ${DEBEZIUM}.`)) {
    throw new ConnectError(problem)
  }
}
