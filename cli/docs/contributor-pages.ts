/** The files and folders that only a clone has. `files` in package.json leaves them out. */
const CONTRIBUTOR_PAGES = [
  { name: /^contributing$/, path: 'CONTRIBUTING.md' },
  { name: /^architecture$/, path: 'docs/architecture.md' },
  { name: /^extending$/, path: 'docs/extending.md' },
  { name: /^simulator$/, path: 'docs/simulator.md' },
  { name: /^(reference\/)?mutants$/, path: 'docs/reference/mutants.md' },
  { name: /^decisions(\/|$)|^\d{4}-/, path: 'docs/decisions' },
]

/** Returns where a clone has the page with this name, or null if it is not for contributors. */
export function findContributorPage(name: string): string | null {
  return CONTRIBUTOR_PAGES.find((page) => page.name.test(name))?.path ?? null
}
