import { open, type FileHandle } from 'node:fs/promises'

const files = new FinalizationRegistry<FileHandle>((file) => {
  // The file may already be closed, and there is no owner left to report an error to.
  file.close().catch(() => undefined)
})

/**
 * Opens a file that is closed, at the latest, when `owner` is garbage collected. A task whose
 * worker was killed by a test may never close its file, although the process keeps running.
 */
export async function openOwned(owner: object, path: string, flags: string): Promise<FileHandle> {
  const file = await open(path, flags)
  files.register(owner, file)
  return file
}
