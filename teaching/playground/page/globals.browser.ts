// The globals of Node that the core uses. A worker imports this module before any other.
import { PackageBuffer } from './buffer.browser.ts'

Object.assign(globalThis, { Buffer: PackageBuffer })
