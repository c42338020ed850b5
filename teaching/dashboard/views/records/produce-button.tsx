import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Dialog } from '../../components/dialog.tsx'
import { ProduceForm } from '../topics/produce-form.tsx'

export function ProduceButton({ topic }: { readonly topic: string }): JSX.Element {
  const [isOpen, setIsOpen] = useState(false)
  const close = (): void => setIsOpen(false)
  return (
    <>
      <button class="primary" onClick={() => setIsOpen(true)}>
        Produce record
      </button>
      {isOpen && (
        <Dialog title="Produce a record" onClose={close}>
          <ProduceForm topic={topic} subjects={[]} onProduced={close} />
        </Dialog>
      )}
    </>
  )
}
