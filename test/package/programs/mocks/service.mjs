// Accepts an order once it has called its API, and has stored the order in the HTTP sink.
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

const { API_URL, PORT, SINK_URL } = process.env

async function store(request) {
  const body = await text(request)

  const quote = await (await fetch(`${API_URL}/quote`)).text()
  if (quote !== 'real') return 502

  return (await fetch(SINK_URL, { method: 'POST', body })).status
}

createServer(async (request, response) => {
  response.writeHead(await store(request).catch(() => 503)).end()
}).listen(Number(PORT), '127.0.0.1')
