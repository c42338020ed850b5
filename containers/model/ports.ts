/** Container ports and the host ports that they are published on. */
export interface PortRange {
  readonly target: number
  /** Null if the engine would choose the host ports. */
  readonly published: number | null
  readonly count: number
  /** Null if the file names no host address. */
  readonly hostIp: string | null
}

/** The fixed host addresses of a container port. */
export function findPublished(
  ranges: readonly PortRange[],
  port: number,
): { readonly hostIp: string | null; readonly port: number }[] {
  return ranges.flatMap(({ target, published, count, hostIp }) =>
    published !== null && port >= target && port < target + count
      ? [{ hostIp, port: published + port - target }]
      : [],
  )
}
