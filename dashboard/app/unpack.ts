/** Reads data that the page holds gzipped and in Base64. */
export function unpack(packed: string): Response {
  const text = atob(packed)
  const bytes = new Uint8Array(text.length)
  for (let index = 0; index < text.length; index += 1) bytes[index] = text.charCodeAt(index)

  return new Response(new Response(bytes).body?.pipeThrough(new DecompressionStream('gzip')))
}
