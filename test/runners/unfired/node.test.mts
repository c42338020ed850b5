// The first test must fail, and only that.
import { test } from 'node:test'
import { useCluster } from 'kafkette/node-test'

const k = await useCluster()
void test('unfired', () => void k.fault({ api: 'Produce', disconnect: true }))
void test('next', () => undefined)
