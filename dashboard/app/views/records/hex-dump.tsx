import type { JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import type { Payload } from '../../../model/records.ts'

const LINE_BYTES = 16
const LINE_PX = 20
const DRAWN_LINES = 120

/** Draws only the lines near the scroll position. */
export function HexDump({ payload }: { readonly payload: Payload }): JSX.Element {
  const bytes = useMemo(() => bytesOf(payload), [payload])
  const [scrollPx, setScrollPx] = useState(0)

  const count = Math.ceil(bytes.length / LINE_BYTES)
  const first = Math.max(0, Math.floor(scrollPx / LINE_PX - DRAWN_LINES / 3))
  const lines = Array.from({ length: Math.min(DRAWN_LINES, count - first) }, (_, index) =>
    formatLine(bytes, (first + index) * LINE_BYTES),
  )

  return (
    <div
      class="payload-body"
      tabIndex={0}
      onScroll={(event) => setScrollPx(event.currentTarget.scrollTop)}
    >
      <pre
        style={{
          height: `${count * LINE_PX}px`,
          paddingTop: `${first * LINE_PX}px`,
          lineHeight: `${LINE_PX}px`,
        }}
      >
        {lines.join('\n')}
      </pre>
    </div>
  )
}

export function bytesOf({
  text,
  isBinary,
  hex = isBinary ? text : undefined,
}: Payload): Uint8Array {
  if (hex === undefined) return new TextEncoder().encode(text)
  return new Uint8Array(hex.length / 2).map((_, at) =>
    Number.parseInt(hex.slice(at * 2, at * 2 + 2), 16),
  )
}

export function formatHex(bytes: Uint8Array, separator = ''): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(separator)
}

function formatLine(all: Uint8Array, start: number): string {
  const bytes = all.subarray(start, start + LINE_BYTES)
  const ascii = String.fromCharCode(...bytes).replaceAll(/[^ -~]/g, '·')
  return `${start.toString(16).padStart(6, '0')}  ${formatHex(bytes, ' ').padEnd(LINE_BYTES * 3)} ${ascii}`
}
