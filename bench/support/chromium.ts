import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { chromium, type Browser } from 'playwright-core'

/** The full browser spends over a second of CPU time on its address bar in each new window. */
const NAMES = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome']

/** Starts the headless browser that CHROMIUM names, or else the first one on the PATH. */
export function launchChromium(): Promise<Browser> {
  const candidates = (process.env['PATH'] ?? '')
    .split(delimiter)
    .flatMap((directory) => NAMES.map((name) => join(directory, name)))
  const executablePath = process.env['CHROMIUM'] ?? candidates.find((path) => existsSync(path))
  if (executablePath === undefined) throw new Error('Install Chromium, or set CHROMIUM to its path')
  return chromium.launch({
    executablePath,
    args: ['--disable-gpu', '--disable-quic', '--disable-background-networking'],
  })
}
