import { withInvariantCodes } from '../../simulator/invariants.ts'
import { releasedName } from './released-names.ts'
import { SECTIONS, type CatalogueEntry, type Section } from './scenario.ts'

/** Lists the scenarios by section, one per line. */
export function listText(scenarios: readonly CatalogueEntry[]): string {
  const width = Math.max(...scenarios.map(({ name }) => name.length))
  const lines: string[] = []
  for (const section of sectionsOf(scenarios)) {
    lines.push(`${section}. ${SECTIONS[section]}`)
    for (const { name, summary, modes } of ofSection(scenarios, section)) {
      lines.push(`  ${name.padEnd(width)}  ${modes.join(' ').padEnd(14)}  ${summary}`)
    }
  }
  return lines.join('\n')
}

/** The same list as one line of JSON. */
export async function listJson(scenarios: readonly CatalogueEntry[]): Promise<string> {
  const sorted = sectionsOf(scenarios).flatMap((section) => ofSection(scenarios, section))
  const rows = sorted.map(async (entry) => {
    const { name, section, number, summary, lesson, modes, defaultMode } = entry
    const plan = 'plan' in entry ? entry : null
    const controls =
      'plan' in entry
        ? entry.negativeControls
        : ((await entry.program()).default.negativeControls ?? [])
    return {
      name,
      section,
      number,
      summary,
      lesson,
      modes,
      defaultMode,
      invariants: plan?.invariants ?? [],
      expect: plan?.expect.map((each) => releasedName(each.name)) ?? [],
      twins: controls.map((control) => releasedName(control.name)),
    }
  })
  return JSON.stringify(await Promise.all(rows), withInvariantCodes)
}

function sectionsOf(scenarios: readonly CatalogueEntry[]): readonly Section[] {
  return [...new Set(scenarios.map(({ section }) => section))].sort()
}

function ofSection(
  scenarios: readonly CatalogueEntry[],
  section: Section,
): readonly CatalogueEntry[] {
  return scenarios
    .filter((scenario) => scenario.section === section)
    .toSorted((a, b) => a.number - b.number)
}
