import type { History } from '../history/history.ts'
import type { Scenario } from '../scenario.ts'
import type { OutputTarget } from './target.ts'

/** What a history is judged against: the scenario's declarations, and the baseline's predictions. */
export interface Rules {
  readonly targets: readonly OutputTarget[]
  /** `finite` is a list of records, or the replay of a baseline's input. */
  readonly input: 'none' | 'finite' | 'unlimited'
  /** Whether the input has undecodable records, which count as a fault. */
  readonly hasUndecodable: boolean
  /** Only a command and connectors can be restarted. With `none`, links or connectors do the work. */
  readonly app: 'command' | 'connectors' | 'function' | 'none'
  /** False if requests are missing, because brokers ran in other processes or clusters. */
  readonly hasRequests: boolean
  readonly allowUntested: NonNullable<Scenario['allowUntested']>
  readonly ignoreTopics: readonly string[]
  /** In the quick mode: a pass needs no final restart. */
  readonly isAbridged?: boolean
  readonly accept?: Scenario['accept']
}

/** A history with the rules by which it is judged. */
export type Run = History & Rules

/** No marker could show when an application has rebuilt an aggregate, so it is only stopped. */
export function canRestart(rules: Rules): boolean {
  return (rules.app === 'command' || rules.app === 'connectors') && !isOpaque(rules)
}

export function endsWithRestart(rules: Rules): boolean {
  return canRestart(rules) && rules.isAbridged !== true
}

/** A sink may store only full batches, so that only further input flushes its last records. */
export function hasEndlessInput({ app, input }: Rules): boolean {
  return app === 'connectors' && input === 'unlimited'
}

/** Only the commits show whether an aggregate or a custom check has all of its input. */
export function isOpaque({ targets }: Rules): boolean {
  return targets.length === 0 || targets.some(({ isFinal }) => isFinal)
}
