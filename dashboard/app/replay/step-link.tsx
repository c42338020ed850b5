import type { JSX } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { CopyButton } from '../components/copy-button.tsx'
import { Problem } from '../components/problem.tsx'
import { formatNumber } from '../format.ts'
import { useDashboard } from '../state/context.ts'
import { openingView, parseFragment } from '../state/location.ts'
import type { ReplayPlayer } from './player.ts'

/** Browsers limit how often a page may replace its URL. */
const WRITE_DELAY_MS = 350

interface StepLinkProps {
  readonly player: ReplayPlayer
  readonly lastStep: number
}

/** Synchronizes the player with the URL fragment's `step` parameter, which starts at 1. */
export function StepLink({ player, lastStep }: StepLinkProps): JSX.Element {
  const { step, isPlaying, seek } = player
  const { trace } = useDashboard()
  const [problem, setProblem] = useState<string | null>(null)
  const [firstStep] = useState(step)
  const url = (): string => {
    const { view, query } = parseFragment(location.hash)
    query.set('step', String(step + 1))
    return new URL(`#${view || openingView(trace)}?${query.toString()}`, location.href).href
  }

  useLayoutEffect(() => {
    const read = (href: string): void => {
      const text = parseFragment(new URL(href).hash).query.get('step')
      const isValid = text !== null && /^[1-9]\d*$/.test(text) && Number(text) <= lastStep + 1
      if (isValid) seek(Number(text) - 1)
      const range = `The link's step must be a number from 1 to ${formatNumber(lastStep + 1)}.`
      setProblem(isValid || text === null ? null : range)
    }
    // The event is queued, so the timer below may have written the old step to `location` by then.
    const onHashChange = ({ newURL }: HashChangeEvent): void => read(newURL)

    read(location.href)
    addEventListener('hashchange', onHashChange)
    return () => removeEventListener('hashchange', onHashChange)
  }, [lastStep])

  // A deferred cleanup could let the old step into the URL of a link that also seeks.
  useLayoutEffect(() => {
    const isUntouched = step === firstStep && !parseFragment(location.hash).query.has('step')
    if (isPlaying || isUntouched) return undefined
    const timer = setTimeout(() => history.replaceState(null, '', url()), WRITE_DELAY_MS)
    return () => clearTimeout(timer)
  }, [step, isPlaying])

  return (
    <>
      <CopyButton label="Copy link" text={url} />
      <Problem error={problem} />
    </>
  )
}
