import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { inspect } from 'node:util'
import { NodeClock } from '@ottla/platform/node'
import { listenLocally } from '@ottla/platform/testing'
import { afterEach, expect, it } from 'vitest'
import { clientCredentialsTokens } from './client-credentials.ts'
import { unsecuredToken } from './json-web-token.ts'

let close = async () => {}
afterEach(() => close())

/** Starts an identity provider whose responses come from `answer`. */
async function provider(answer: (body: string, request: IncomingMessage, response: ServerResponse) => void) {
  const server = createServer(async (request, response) => {
    let body = ''
    for await (const chunk of request) body += chunk
    answer(body, request, response)
  })
  const port = await listenLocally(server)
  close = async () => {
    server.closeAllConnections()
    await new Promise((resolve) => server.close(resolve))
  }
  return `http://127.0.0.1:${port}/token`
}

/** A clock whose wall time the test sets. Its timers are real. */
class SetClock extends NodeClock {
  nowMs = 1_000_000_000_000
  override now(): number {
    return this.nowMs
  }
}

const login = { clientId: 'shop/a', clientSecret: 'se cret' }

it('shares one token between logins, and refreshes it before it expires', async () => {
  const clock = new SetClock()
  const asked: string[] = []
  const tokenEndpointUrl = await provider((body, request, response) => {
    asked.push(`${body} ${Buffer.from(request.headers.authorization!.slice(6), 'base64')}`)
    const token = unsecuredToken({ sub: 'shop', exp: clock.nowMs / 1_000 + 100, number: asked.length })
    response.end(JSON.stringify({ access_token: token, expires_in: 100 }))
  })
  const tokens = clientCredentialsTokens({ ...login, tokenEndpointUrl, scope: 'kafka' }, { clock, fetch })
  const [first, second] = await Promise.all([tokens(), tokens()])
  clock.nowMs += 79_000
  expect([second, await tokens()]).toEqual([first, first])
  expect(asked).toEqual(['grant_type=client_credentials&scope=kafka shop/a:se cret'])
  clock.nowMs += 2_000
  expect(await tokens()).not.toBe(first)
  expect(asked).toHaveLength(2)
})

it('URL-encodes the id and secret if configured', async () => {
  const tokenEndpointUrl = await provider((_body, request, response) => {
    const access_token = request.headers.authorization!.slice(6).replaceAll('=', '')
    response.end(JSON.stringify({ access_token }))
  })
  const tokens = clientCredentialsTokens(
    { ...login, tokenEndpointUrl, isHeaderUrlEncoded: true },
    { clock: new NodeClock(), fetch },
  )
  expect(Buffer.from(String(await tokens()), 'base64').toString()).toBe('shop%2Fa:se%20cret')
})

it('distinguishes a rejection from a provider outage, and retries after both', async () => {
  let status = 401
  const tokenEndpointUrl = await provider((_body, _request, response) => {
    response.statusCode = status
    if (status === 302) response.setHeader('location', '/other')
    response.end(JSON.stringify(status === 200 ? { access_token: 'abc' } : { error: 'invalid_client' }))
  })
  const tokens = clientCredentialsTokens({ ...login, tokenEndpointUrl }, { clock: new NodeClock(), fetch })
  await expect(tokens()).rejects.toMatchObject({
    errorName: 'SASL_AUTHENTICATION_FAILED',
    message: expect.stringContaining('issued no token to shop/a: 401 invalid_client; check'),
  })
  status = 503
  await expect(tokens()).rejects.toThrow('503 invalid_client')
  status = 302
  await expect(tokens()).rejects.toThrow(`no token from ${tokenEndpointUrl}: `)
  status = 200
  expect(await tokens()).toBe('abc')
})

it('names the provider that does not respond', async () => {
  const tokenEndpointUrl = await provider(() => undefined)
  const world = { clock: new NodeClock(), fetch }
  const slow = clientCredentialsTokens({ ...login, tokenEndpointUrl, timeoutMs: 1 }, world)
  await expect(slow()).rejects.toThrow(`no token from ${tokenEndpointUrl}: no response within 1 ms`)
  await close()
  const gone = clientCredentialsTokens({ ...login, tokenEndpointUrl }, world)
  await expect(gone()).rejects.toThrow('ECONNREFUSED')
})

it('keeps a password in the URL out of its errors', async () => {
  const tokenEndpointUrl = (await provider(() => undefined)).replace('//', '//shop:hunter2@')
  const tokens = clientCredentialsTokens({ ...login, tokenEndpointUrl }, { clock: new NodeClock(), fetch })
  const error = inspect(await Promise.resolve(tokens()).catch((thrown: unknown) => thrown))
  expect(error).toContain('no token from http://shop:')
  expect(error).not.toContain('hunter2')
})
