import type { ComponentChildren, JSX } from 'preact'
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { Icon, type IconName } from './icon.tsx'

const GAP_PX = 6

interface MenuProps {
  readonly label: string
  readonly icon?: IconName
  readonly isIconOnly?: boolean
  /** Replaces the class of the button that opens the menu. */
  readonly class?: string
  /** The items are mounted only while the menu is open, so render a dialog outside the menu. */
  readonly children: ComponentChildren
}

/** A popover of secondary controls. A link or button in it closes it, except in `.stays-open`. */
export function Menu({ label, icon, isIconOnly, class: name, children }: MenuProps): JSX.Element {
  const id = useId()
  const button = useRef<HTMLButtonElement>(null)
  const popover = useRef<HTMLDivElement>(null)
  const [isOpen, setIsOpen] = useState(false)

  useLayoutEffect(() => {
    const anchor = button.current
    const box = popover.current
    if (!isOpen || anchor === null || box === null) return undefined

    const observer = new ResizeObserver(() => place(box, anchor))
    observer.observe(box)
    observer.observe(document.body)
    return () => observer.disconnect()
  }, [isOpen])

  // The item's own handler may have removed it from the page, but it stays in the event's path.
  const onClick = (event: MouseEvent): void => {
    const path = event.composedPath().filter((target) => target instanceof Element)
    const isWithin = (selector: string): boolean => path.some((each) => each.matches(selector))
    if (isWithin('a, button') && !isWithin('.stays-open')) popover.current?.hidePopover()
  }

  return (
    <>
      <button
        ref={button}
        type="button"
        class={name ?? (isIconOnly === true ? 'quiet icon-only' : undefined)}
        popovertarget={id}
        aria-label={label}
        aria-expanded={isOpen}
        title={isIconOnly === true ? label : undefined}
      >
        {isIconOnly !== true && `${label} `}
        <Icon name={icon ?? (isIconOnly === true ? 'more' : 'down')} />
      </button>
      <div
        ref={popover}
        id={id}
        class="menu"
        popover="auto"
        onBeforeToggle={({ newState }) => setIsOpen(newState === 'open')}
        onClick={onClick}
      >
        {isOpen && children}
      </div>
    </>
  )
}

/** Positions the menu below its button, or above if only that fits, and inside the window. */
function place(box: HTMLElement, anchor: HTMLElement): void {
  const { top, right, bottom } = anchor.getBoundingClientRect()
  const { offsetWidth: width, offsetHeight: height } = box
  const fitsBelow = bottom + height + 2 * GAP_PX <= innerHeight

  box.style.left = `${Math.max(GAP_PX, Math.min(right, innerWidth - GAP_PX) - width)}px`
  box.style.top = `${fitsBelow ? bottom + GAP_PX : Math.max(GAP_PX, top - GAP_PX - height)}px`
}
