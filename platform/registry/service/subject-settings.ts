// The config and mode of a subject, which fall back to those of its context and the global ones.
import { RegistryError } from '../client/registry-types.ts'
import type { SchemaMetadata, RuleSet, SubjectConfig } from '../store/records.ts'
import type { RegistryState } from '../store/registry-state.ts'
import { contextOf, GLOBAL_CONTEXT, joinSubject, splitSubject } from '../store/subject-name.ts'

export const COMPATIBILITY_LEVELS: readonly string[] = [
  'NONE',
  'BACKWARD',
  'FORWARD',
  'FULL',
  'BACKWARD_TRANSITIVE',
  'FORWARD_TRANSITIVE',
  'FULL_TRANSITIVE',
]
const GLOBAL_SUBJECT = joinSubject(GLOBAL_CONTEXT, '')

export type EffectiveConfig = SubjectConfig & { readonly compatibilityLevel: string }

/** Each field comes from the nearest config that sets it. An alias is not inherited. */
export function configOf(
  { configs }: RegistryState,
  subject: string,
  defaultLevel: string,
): EffectiveConfig {
  const found = scopesOf(subject).flatMap((scope) => configs.get(scope) ?? [])
  const inherited = Object.fromEntries(found.toReversed().flatMap((each) => Object.entries(each)))
  return { compatibilityLevel: defaultLevel, ...inherited, alias: configs.get(subject)?.alias }
}

export function modeOf({ modes }: RegistryState, subject: string): string {
  const found = scopesOf(subject).flatMap((scope) => modes.get(scope) ?? [])
  return found.find((mode) => mode === 'READONLY_OVERRIDE') ?? found[0] ?? 'READWRITE'
}

function scopesOf(subject: string): readonly string[] {
  return [subject, joinSubject(contextOf(subject), ''), GLOBAL_SUBJECT]
}

/** Throws 42205 if the subject is read-only. */
export function checkWritable(state: RegistryState, subject: string): void {
  if (modeOf(state, subject).startsWith('READONLY'))
    throw notPermitted(subject, 'in read-only mode')
}

export function notPermitted(subject: string, condition: string): RegistryError {
  const { context, name } = splitSubject(subject)
  const what = name === '' ? `Context ${context}` : `Subject ${name} in context ${context}`
  return new RegistryError(42205, `${what} is ${condition}`)
}

/** Later entries override earlier ones. */
export function mergeMetadata(
  ...all: readonly (SchemaMetadata | undefined)[]
): SchemaMetadata | undefined {
  const present = all.filter((each) => each !== undefined)
  if (present.length <= 1) return present[0]
  const tags = Object.fromEntries(present.flatMap((each) => Object.entries(each.tags ?? {})))
  const properties = present.flatMap((each) => Object.entries(each.properties ?? {}))
  const sensitive = [...new Set(present.flatMap((each) => each.sensitive ?? []))]
  return {
    ...(Object.keys(tags).length > 0 && { tags }),
    ...(properties.length > 0 && { properties: Object.fromEntries(properties) }),
    ...(sensitive.length > 0 && { sensitive }),
  }
}

/** A later rule replaces an earlier one with the same name. */
export function mergeRuleSets(...all: readonly (RuleSet | undefined)[]): RuleSet | undefined {
  const present = all.filter((each) => each !== undefined)
  if (present.length <= 1) return present[0]
  const merged = new Map<string, unknown>()
  for (const [phase, rules] of present.flatMap((each) => Object.entries(each))) {
    const earlier = merged.get(phase)
    if (Array.isArray(earlier) && Array.isArray(rules)) {
      const both = [...earlier, ...rules] as readonly { readonly name?: string }[]
      merged.set(phase, [...new Map(both.map((rule) => [rule?.name, rule])).values()])
    } else merged.set(phase, rules)
  }
  return Object.fromEntries(merged)
}
