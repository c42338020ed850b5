import { referencesIn } from '../../src/base/config-references.ts'

/** A variable of envsubst, Helm or Jinja. `${topic}` and similar names belong to plugins. */
const TEMPLATE = /\$\{[A-Z][A-Z\d_]*(?::?-[^}]*)?\}|^\$[A-Z][A-Z\d_]+$|\{\{[ .-][^{}]*\}\}/

/** Whether the value has a config provider reference or a template variable. */
export function hasPlaceholder(text: string | undefined = ''): boolean {
  return referencesIn(text).length > 0 || TEMPLATE.test(text)
}

export function hasTemplateVariable(text: string): boolean {
  return TEMPLATE.test(text)
}
