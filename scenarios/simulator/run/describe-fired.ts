import { faultName, FAULTS } from '../../../failures/faults/index.ts'
import type { FiredFault } from './run-result.ts'

export function describeFired({ row, node, isIdle }: FiredFault): string {
  const name = faultName(row.kind)
  if (isIdle) return `Fault ${name} did not apply to ${row.target}`
  const params = Object.entries(row.params ?? {}).map(([key, value]) => `${key}=${String(value)}`)
  const details = params.length === 0 ? '' : ` (${params.join(', ')})`
  const subject = row.target === node ? node : `${node} [${row.target}]`
  return `Fault ${name}: ${subject} ${FAULTS[row.kind].verb}${details}`
}

export function describeFaultEnd({ row, node }: FiredFault): string {
  return `Fault ${faultName(row.kind)} on ${node} ended`
}
