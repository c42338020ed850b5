const MIB = 1024 * 1024

/** Returns the RSS after garbage collection and an idle period in which memory is released. */
export async function memoryMiB(): Promise<number> {
  for (let round = 0; round < 3; round += 1) {
    globalThis.gc?.()
    await new Promise((resolve) => {
      setTimeout(resolve, 300)
    })
  }
  return process.memoryUsage().rss / MIB
}
