import type { Recording } from '../../../fixture/observer/model/recording.ts'

/** Reads `PageData.packedRecording`. */
export async function unpackRecording(packed: string): Promise<Recording> {
  const bytes = Uint8Array.from(atob(packed), (character) => character.charCodeAt(0))
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))
  return (await new Response(stream).json()) as Recording
}
