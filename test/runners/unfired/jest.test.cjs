// The first test must fail, and only that.
test('unfired', () => void k.fault({ api: 'Produce', disconnect: true }))
test('next', () => undefined)
