import { PROBES } from '../../simulator/probes/index.ts'
import { invariantLabel } from '../../simulator/invariants.ts'

/** Returns the text that reports show for an expectation, which for a probe is its description. */
export function displayName(name: string): string {
  const probe = PROBES.find((each) => name === `sometimes ${each.name}`)
  return probe?.says ?? name
}

/** Labels a failed invariant by name and code, and a failed expectation by its quoted text. */
export function failureLabel(name: string): string {
  return name.includes(' ') ? `"${displayName(name)}"` : invariantLabel(name)
}

/** Capitalizes the first word, unless it is an identifier such as `acks=all` or `kafkajs`. */
export function capitalize(text: string): string {
  return text.replace(/^(?!kafkajs|kjs)[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase())
}
