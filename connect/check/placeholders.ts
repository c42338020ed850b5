import type { ConfigDef } from '../../src/base/config-def.ts'
import { referencesIn } from '../../src/base/config-references.ts'

/** A variable of envsubst, Helm or Jinja. `${topic}` and similar names belong to plugins. */
const TEMPLATE = /\$\{[A-Z][A-Z\d_]*(?::?-[^}]*)?\}|^\$[A-Z][A-Z\d_]+$|\{\{[ .-][^{}]*\}\}/
/** Candidate values for a setting that has no default and rejects a number. */
const SUBSTITUTES = ['http://offline', 'mongodb://offline/?replicaSet=offline']

/** Whether the value has a config provider reference or a template variable. */
export function hasPlaceholder(text: string | undefined = ''): boolean {
  return referencesIn(text).length > 0 || TEMPLATE.test(text)
}

export function hasTemplateVariable(text: string): boolean {
  return TEMPLATE.test(text)
}

/** Returns a valid value for a setting whose own value is not known. */
export function findSubstitute(config: ConfigDef, name: string): string | undefined {
  return [config.keys.get(name)?.defaultValue ?? 1, ...SUBSTITUTES]
    .map(String)
    .find((each) => config.problemWith(name, each) === null)
}
