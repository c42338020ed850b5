import { withInvariantCodes } from '../../simulator/invariants.ts'
import { releasedName } from './released-names.ts'
import { SECTIONS, type CatalogueEntry } from './scenario.ts'

/** Lists the scenarios by section, one per line. */
export function listText(scenarios: readonly CatalogueEntry[]): string {
  const width = Math.max(...scenarios.map(({ name }) => name.length))
  const lines: string[] = []
  for (const [section, entries] of Map.groupBy(sorted(scenarios), (each) => each.section)) {
    lines.push(`${section}. ${SECTIONS[section]}`)
    for (const { name, summary, modes } of entries) {
      lines.push(`  ${name.padEnd(width)}  ${modes.join(' ').padEnd(14)}  ${summary}`)
    }
  }
  return lines.join('\n')
}

/** The same list as one line of JSON. */
export async function listJson(scenarios: readonly CatalogueEntry[]): Promise<string> {
  const rows = sorted(scenarios).map(async (entry) => {
    const { name, section, number, summary, lesson, modes, defaultMode } = entry
    const plan = 'plan' in entry ? entry : null
    const { negativeControls = [] } = 'plan' in entry ? entry : (await entry.program()).default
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
      twins: negativeControls.map((control) => releasedName(control.name)),
    }
  })
  return JSON.stringify(await Promise.all(rows), withInvariantCodes)
}

function sorted(scenarios: readonly CatalogueEntry[]): readonly CatalogueEntry[] {
  return scenarios.toSorted((a, b) => a.section.localeCompare(b.section) || a.number - b.number)
}
