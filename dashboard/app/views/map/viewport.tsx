import type { ComponentChildren, JSX, RefObject } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { IconButton } from '../../components/icon-button.tsx'
import type { Size } from './map-layout.ts'

/** The map opens at a scale in this range, at which its text is readable. */
const OPENING_SCALE = { min: 0.68, max: 1.35 }
const SCALE = { min: 0.05, max: 2.5, step: 1.25 }
/** The margin around the drawing, in rem. */
const MARGIN = 0.8

interface ViewportProps {
  /** Both are in rem. */
  readonly available: Size
  readonly content: Size
  readonly isVertical: boolean
  readonly selected: string | null
  readonly children: ComponentChildren
}

/** Pans by scrolling, so that touch, the arrow keys and the focus work as they do elsewhere. */
export function Viewport({
  available,
  content,
  isVertical,
  selected,
  children,
}: ViewportProps): JSX.Element {
  const scroller = useRef<HTMLDivElement>(null)
  const [zoom, setZoom] = useState<number | 'fit' | null>(null)

  const widthScale = (available.width - 3 * MARGIN) / content.width
  const fitScale = Math.min(
    widthScale,
    (available.height - 3 * MARGIN) / content.height,
    OPENING_SCALE.max,
  )
  const openingScale = clamp(isVertical ? Math.min(1, widthScale) : fitScale, OPENING_SCALE)
  const scale = zoom === 'fit' ? fitScale : (zoom ?? openingScale)

  const keepCentre = useKeptCentre(scroller)
  const zoomBy = (factor: number): void => {
    keepCentre()
    setZoom(clamp(scale * factor, SCALE))
  }

  useLayoutEffect(() => {
    const node = scroller.current?.querySelector('[aria-current="true"]')
    node?.scrollIntoView({ block: 'nearest', inline: 'center' })
  }, [selected, available.width])

  useLayoutEffect(() => {
    if (selected !== null) return
    scroller.current?.querySelector('a')?.scrollIntoView({ block: 'nearest', inline: 'center' })
  }, [])

  // A pinch on a touchpad also arrives as a wheel event with the Control key.
  const onWheel = (event: WheelEvent): void => {
    if (!event.ctrlKey && !event.metaKey) return
    event.preventDefault()
    zoomBy(SCALE.step ** clamp(-event.deltaY / 30, { min: -1, max: 1 }))
  }

  const style = {
    width: `${content.width * scale + 2 * MARGIN}rem`,
    height: `${content.height * scale + 2 * MARGIN}rem`,
    padding: `${MARGIN}rem`,
  }

  return (
    <>
      <div
        ref={scroller}
        class="map-scroller"
        role="group"
        aria-label="Services, topics and connectors"
        tabIndex={0}
        onWheel={onWheel}
        onPointerMove={pan}
      >
        <div class={isVertical ? 'map-sheet vertical' : 'map-sheet'} style={style}>
          <div style={{ transform: `scale(${scale})` }}>{children}</div>
        </div>
      </div>
      <div class="map-zoom">
        <IconButton icon="minus" label="Zoom out" onClick={() => zoomBy(1 / SCALE.step)} />
        <IconButton icon="plus" label="Zoom in" onClick={() => zoomBy(SCALE.step)} />
        <IconButton icon="fit" label="Fit the whole map" onClick={() => setZoom('fit')} />
      </div>
    </>
  )
}

/** Returns a function that keeps the viewport's centre fixed during the next render. */
function useKeptCentre(scroller: RefObject<HTMLElement | null>): () => void {
  const restore = useRef<(() => void) | null>(null)

  useLayoutEffect(() => {
    restore.current?.()
    restore.current = null
  })

  return () => {
    const box = scroller.current
    if (box === null) return

    const x = (box.scrollLeft + box.clientWidth / 2) / box.scrollWidth
    const y = (box.scrollTop + box.clientHeight / 2) / box.scrollHeight
    restore.current = () =>
      box.scrollTo(
        x * box.scrollWidth - box.clientWidth / 2,
        y * box.scrollHeight - box.clientHeight / 2,
      )
  }
}

function pan(event: PointerEvent): void {
  const box = event.currentTarget as HTMLElement
  if (event.pointerType === 'mouse' && event.buttons === 1)
    box.scrollBy(-event.movementX, -event.movementY)
}

function clamp(
  value: number,
  { min, max }: { readonly min: number; readonly max: number },
): number {
  return Math.min(max, Math.max(min, value))
}
