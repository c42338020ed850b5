export type SandboxAction = { readonly kind: 'add-broker' }

export interface SandboxState {
  readonly counts: RecordCounts
}

export interface RecordCounts {
  readonly acknowledged: number
  readonly lost: number
  readonly duplicated: number
}
