// The first test must time out and report its pending wait. The second must pass.
test('waits', () => k.until.assigned('nobody', 1, { timeoutMs: 60_000 }), 200)
test('next', () => k.topic())
