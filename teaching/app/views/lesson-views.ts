import { hasExhibit, VIEWS, type View } from '../../../dashboard/app/index.ts'
import { MirrorView } from './mirror/mirror-view.tsx'
import { WindowsView } from './windows/windows-view.tsx'

const EXHIBIT_VIEWS: readonly View[] = [
  { name: 'windows', title: 'Windows', Component: WindowsView, exists: hasExhibit },
  { name: 'mirror', title: 'Mirroring', Component: MirrorView, exists: hasExhibit },
]

/** The dashboard's views and those that only lessons have. Requests stays last. */
export const LESSON_VIEWS: readonly View[] = VIEWS.toSpliced(-1, 0, ...EXHIBIT_VIEWS)
