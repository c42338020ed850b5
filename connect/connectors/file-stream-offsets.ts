import type { AlteredSourceOffset } from '../api/plugin-types.ts'
import { ConnectError } from '../api/errors.ts'

/** Throws `ConnectError`, with Kafka's message, for an offset that a task cannot resume from. */
export function checkFileOffsets(file: string, offsets: readonly AlteredSourceOffset[]): void {
  if (file === '') {
    throw new ConnectError(
      "Offsets cannot be modified if the 'file' configuration is unspecified. This is because stdin is used for input and offsets are not tracked.",
    )
  }
  for (const { partition, offset } of offsets) {
    // Resetting an offset is always allowed.
    if (offset === null) continue
    if (!('position' in offset)) {
      throw new ConnectError("Offset objects should either be null or contain the key 'position'")
    }
    const { position } = offset
    if (typeof position !== 'bigint' && !Number.isSafeInteger(position)) {
      throw new ConnectError(
        "The value for the 'position' key in the offset is expected to be a Long value",
      )
    }
    if (Number(position) < 0) {
      throw new ConnectError(
        "The value for the 'position' key in the offset should be a non-negative value",
      )
    }
    if (partition === null) throw new ConnectError('Partition objects cannot be null')
    if (!('filename' in partition)) {
      throw new ConnectError("Partition objects should contain the key 'filename'")
    }
  }
}
