import type { ComponentChildren, JSX } from 'preact'

interface LessonButtonProps {
  readonly onPress: () => unknown
  readonly isPrimary?: boolean
  readonly children: ComponentChildren
}

/** Ignores the second click of a double click, which may land on the button of the next step. */
export function LessonButton({ onPress, isPrimary, children }: LessonButtonProps): JSX.Element {
  return (
    <button
      type="button"
      class={isPrimary === true ? 'primary' : undefined}
      onClick={({ detail }) => detail < 2 && onPress()}
    >
      {children}
    </button>
  )
}
