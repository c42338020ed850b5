import type { MessageEndpoint } from '../../../failures/history/traffic.ts'

/** A part of the flow view's picture that the viewer can act on. */
export type PictureTarget =
  | { readonly kind: 'node'; readonly id: number }
  | { readonly kind: 'client'; readonly id: string }
  | { readonly kind: 'link'; readonly from: MessageEndpoint; readonly to: MessageEndpoint }
