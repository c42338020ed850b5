// Without a terminal, Docker sends each piece of output as a frame: its stream, its length and its bytes.
export const FRAME_HEADER_BYTES = 8
export const STDERR_FRAME = 2
const STDOUT_FRAME = 1

export function frameOf(stream: 'stdout' | 'stderr', data: Buffer): Buffer {
  const header = Buffer.alloc(FRAME_HEADER_BYTES)
  header.writeUInt8(stream === 'stdout' ? STDOUT_FRAME : STDERR_FRAME)
  header.writeUInt32BE(data.length, 4)
  return Buffer.concat([header, data])
}
