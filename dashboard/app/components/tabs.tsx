import type { JSX } from 'preact'

export interface Tab {
  readonly title: string
  readonly href: string
  readonly isCurrent: boolean
}

interface TabsProps {
  readonly label: string
  readonly tabs: readonly Tab[]
}

/** Each tab is a link, so that the URL and the back button follow the selection. */
export function Tabs({ label, tabs }: TabsProps): JSX.Element {
  return (
    <nav class="tab-links" aria-label={label}>
      {tabs.map(({ title, href, isCurrent }) => (
        <a key={href} href={href} aria-current={isCurrent && 'page'}>
          {title}
        </a>
      ))}
    </nav>
  )
}
