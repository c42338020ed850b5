import pc from 'picocolors'

/** Colours output on a terminal or with `FORCE_COLOR`. Pipes get plain text, even in CI. */
export const colors = pc.createColors(
  pc.isColorSupported && (process.stdout.isTTY || process.env['FORCE_COLOR'] !== undefined),
)
