import type * as Re2js from 're2js'
import { lazyPackage } from '../lazy-package.ts'

export const re2js: () => typeof Re2js = lazyPackage<typeof Re2js>('re2js')
