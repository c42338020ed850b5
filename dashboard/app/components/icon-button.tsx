import type { JSX } from 'preact'
import { Icon, type IconName } from './icon.tsx'

interface IconButtonProps {
  readonly icon: IconName
  readonly label: string
  /** The keyboard shortcut, for the tooltip. */
  readonly shortcut?: string
  readonly isDisabled?: boolean
  readonly onClick: () => void
}

export function IconButton(props: IconButtonProps): JSX.Element {
  const { icon, label, shortcut, isDisabled, onClick } = props

  return (
    <button
      type="button"
      class="quiet icon-only"
      aria-label={label}
      aria-disabled={isDisabled}
      title={shortcut === undefined ? label : `${label} (${shortcut})`}
      onClick={isDisabled === true ? undefined : onClick}
    >
      <Icon name={icon} />
    </button>
  )
}
