import type { MessageEndpoint } from '../../../failures/history/traffic.ts'

/** A node, client or link in the flow view that the viewer can act on. */
export type PictureTarget =
  | { readonly kind: 'node'; readonly id: number }
  | { readonly kind: 'client'; readonly id: string }
  | { readonly kind: 'link'; readonly from: MessageEndpoint; readonly to: MessageEndpoint }
