import type { FastifyInstance, FastifyReply } from 'fastify'
import { PLAYGROUND_PATH } from '../model/page-data.ts'
import { element } from '../../src/base/markup.ts'
import { sessionCookie } from '../../fixture/control/token-auth.ts'
import { readAsset, renderDocument } from './page.ts'

const FORM = `<h1 class="brand"><svg viewBox="0 0 24 24" aria-hidden="true">
<rect width="24" height="24" rx="6"/><path d="M5 7h14M5 12h9M5 17h14"/></svg>Kafkette</h1>
<h2>This dashboard requires a token</h2>
<p class="muted">Enter the token that Kafkette was started with: the value of <code>KAFKETTE_CONTROL_TOKEN</code>,
the content of <code>--token-file</code>, or the <code>token</code> option.</p>
<form><label for="token">Token</label><input id="token" type="password" required autofocus>
<button class="primary">Log in</button></form>
<p class="problem" role="alert"></p>`

const PLAYGROUND_LINK = `<p>Students need no token for the <a href=".${PLAYGROUND_PATH}">playground</a>.</p>`

/** A link has the token in its fragment, which browsers never send to a server or in a Referer. */
const SCRIPT = `
if (matchMedia('(prefers-color-scheme: dark)').matches) document.documentElement.dataset.theme = 'dark'
const problem = document.querySelector('[role=alert]')
async function logIn(token) {
  problem.textContent = ''
  const headers = { authorization: 'Bearer ' + token.trim().replace(/[^ -~]/g, ' ') }
  const response = await fetch('login', { method: 'POST', headers }).catch(() => null)
  if (response === null) problem.textContent = 'The server does not respond.'
  else if (!response.ok) problem.textContent = 'The token is wrong.'
  else if (location.pathname.endsWith('/login')) location.replace('./')
  else location.reload()
}
function followLink() {
  if (!location.hash.startsWith('#token=')) return
  const token = new URLSearchParams(location.hash.slice(1).replaceAll('+', '%2B')).get('token')
  history.replaceState(null, '', location.pathname)
  logIn(token)
}
document.querySelector('form').onsubmit = (event) => {
  event.preventDefault()
  logIn(document.querySelector('input').value)
}
addEventListener('hashchange', followLink)
followLink()`

let style: string | undefined

export function sendLoginPage(reply: FastifyReply): FastifyReply {
  const hasPlayground = reply.server.hasRoute({ method: 'GET', url: PLAYGROUND_PATH })
  const main = element('main', { class: 'card login' }, FORM, hasPlayground ? PLAYGROUND_LINK : '')
  const body = [main, element('script', { type: 'module' }, SCRIPT)]
  style ??= readAsset('app.css')
  const html = renderDocument({ title: 'Log in', style, script: SCRIPT, body })
  return reply.type('text/html; charset=utf-8').send(html)
}

/** `POST /login` exchanges the token for a cookie, because an EventSource cannot send headers. */
export function addLoginRoutes(app: FastifyInstance, token: string): void {
  app.get('/login', (_, reply) => sendLoginPage(reply))
  app.post('/login', (request, reply) => {
    const cookie = `${sessionCookie(request, token)}; HttpOnly; SameSite=Strict`
    return reply.code(204).header('set-cookie', cookie).send()
  })
}
