import type { Cluster, DiagnoseOptions, Diagnosis } from '../../fixture/index.ts'
import { present } from '../../src/base/assert.ts'

/** Prefers a used cluster with a cause, then the longest diagnosis. `clusters` must not be empty. */
export async function diagnoseClusters(
  clusters: readonly Cluster[],
  options: DiagnoseOptions,
  otherCause?: (isIdle: boolean) => string | null,
): Promise<Diagnosis> {
  const all = await Promise.all(
    clusters.map((k) => k.diagnoser.diagnose(options, undefined, otherCause)),
  )

  const used = all.filter(({ isIdle }) => !isIdle).sort((a, b) => b.text.length - a.text.length)
  const best = used.find(({ cause }) => cause !== null) ?? used[0] ?? present(all[0], 'a cluster')
  if (all.length === 1 || best.isIdle || best.text === '') return best

  const servers = clusters[all.indexOf(best)]?.bootstrapServers
  return { ...best, text: best.text.replace(/$/m, () => ` (cluster ${servers})`) }
}
