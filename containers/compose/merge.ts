// Compose's merge rules, for a later file and for a service with `extends`.
import { isYamlMapping, type YamlTags } from '../../src/real/yaml-file.ts'

/** A value that replaces the earlier one instead of being merged. Undefined removes it. */
export class Replacement {
  readonly value: unknown

  constructor(value?: unknown) {
    this.value = value
  }
}

export const MERGE_TAGS: YamlTags = {
  '!reset': () => new Replacement(),
  '!override': (value) => new Replacement(value),
}

/** Converts a value, and preserves its `Replacement` wrapper if it has one. */
export function convertValue(value: unknown, convert: (value: unknown) => unknown): unknown {
  if (!(value instanceof Replacement)) return convert(value)
  return value.value === undefined ? value : new Replacement(convert(value.value))
}

/** Merges mappings by key and appends lists. Replacements stay marked for later merges. */
export function merge(base: unknown, later: unknown): unknown {
  if (later instanceof Replacement) return later
  if (base instanceof Replacement) return new Replacement(merge(base.value, later))
  if (Array.isArray(base) && Array.isArray(later)) return base.concat(later)
  if (!isYamlMapping(base) || !isYamlMapping(later)) return later
  const entries = new Map(Object.entries(base))
  for (const [key, value] of Object.entries(later)) entries.set(key, merge(entries.get(key), value))
  return Object.fromEntries(entries)
}

export function applyReplacements(value: unknown): unknown {
  if (value instanceof Replacement) return applyReplacements(value.value)
  if (Array.isArray(value)) return value.map(applyReplacements).filter((item) => item !== undefined)
  if (!isYamlMapping(value)) return value
  const entries = Object.entries(value).map(([key, item]) => [key, applyReplacements(item)])
  return Object.fromEntries(entries.filter(([, item]) => item !== undefined))
}
