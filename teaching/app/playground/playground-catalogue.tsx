import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import type { Catalogue, Setup } from '../../model/playground.ts'
import { CatalogueButton, type CatalogueItem } from '../lessons/catalogue.tsx'
import { useCompleted } from '../lessons/completed.ts'
import type { Course } from '../lessons/use-course.ts'
import { linkToRun, SANDBOX_LINK } from './address-bar.ts'
import { DEFAULT_SEED } from './run-request.ts'
import type { Playground } from './use-playground.ts'

const SANDBOX: CatalogueItem = {
  name: 'sandbox',
  title: 'Sandbox',
  summary: 'Add brokers, topics and clients, change their settings, and inject faults',
  chapter: 'Sandbox',
  target: SANDBOX_LINK,
}

interface PlaygroundCatalogueProps {
  readonly playground: Playground
  readonly course: Course
}

export function PlaygroundCatalogue({ playground, course }: PlaygroundCatalogueProps): JSX.Element {
  const { state, catalogue } = playground
  const setup = state.run?.setup
  const isSolved = state.activity.sandbox?.challenge?.verdict === 'solved'
  const solved = useCompleted(
    'challenge',
    isSolved && setup?.kind === 'challenge' ? [setup.name] : [],
  )

  // The run continues behind the dialog, whose long list must not be rebuilt for every frame.
  return useMemo(
    () => (
      <CatalogueButton
        course={course}
        targetOf={(name) => linkToSetup({ kind: 'lesson', name })}
        sandboxUrl={SANDBOX_LINK}
        others={listOthers(catalogue, solved)}
      />
    ),
    [course, catalogue, solved],
  )
}

function listOthers(
  { challenges, scenarios }: Catalogue,
  solved: readonly string[],
): readonly CatalogueItem[] {
  return [
    ...challenges.map((entry) => ({
      ...entry,
      chapter: 'Challenges',
      isDone: solved.includes(entry.name),
      target: linkToSetup({ kind: 'challenge', name: entry.name }),
    })),
    SANDBOX,
    ...scenarios.map((entry) => ({
      ...entry,
      chapter: `Scenarios: ${entry.section}`,
      target: linkToSetup({ kind: 'scenario', name: entry.name }),
    })),
  ]
}

function linkToSetup(setup: Setup): string {
  return linkToRun({ setup, seed: DEFAULT_SEED })
}
