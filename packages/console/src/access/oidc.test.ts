import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { NodeRandom } from '@ottla/platform/node'
import { listenLocally } from '@ottla/platform/testing'
import { expect, it, onTestFinished } from 'vitest'
import { OidcFlow } from './oidc.ts'

it.each([
  [{ expires_in: 300 }, {}],
  [{}, { iat: 1_800_000_000, exp: 1_800_000_300 }],
])('names the resource in every request, and renews with the newest refresh token: %o %o', async (fields, claims) => {
  const asked: Record<string, string>[] = []
  const refreshTokens = ['first', undefined, 'second']
  const server = createServer(async (request, response) => {
    response.setHeader('content-type', 'application/json')
    const endpoints = { authorization_endpoint: `${issuer}/auth`, token_endpoint: `${issuer}/token` }
    if (request.url !== '/token') return void response.end(JSON.stringify(endpoints))
    asked.push(Object.fromEntries(new URLSearchParams(await text(request))))
    const token = `head.${Buffer.from(JSON.stringify({ sub: 'ann', ...claims })).toString('base64url')}.signature`
    response.end(JSON.stringify({ access_token: token, ...fields, refresh_token: refreshTokens.shift() }))
  })
  onTestFinished(() => server.close().closeAllConnections())
  const issuer = `http://127.0.0.1:${await listenLocally(server)}`
  const parameters = 'resource=urn:kafka&prompt=consent&code_challenge_method=plain'
  const flow = new OidcFlow({ issuer, clientId: 'console', scope: 'openid', parameters }, new NodeRandom())

  const { url, verifier } = await flow.begin('back')
  const sent = Object.fromEntries(new URL(url).searchParams)
  expect(sent).toMatchObject({ resource: 'urn:kafka', prompt: 'consent', code_challenge_method: 'S256' })
  let grant = await flow.finish({ state: sent.state, code: 'c' }, verifier, 'back')
  for (let count = 0; count < 3; count++) grant = await grant.renew!()
  expect(grant).toMatchObject({ user: 'ann', lifetimeMs: 300_000 })
  expect(asked.map((one) => [one.resource, one.code ?? one.refresh_token])).toEqual(
    ['c', 'first', 'first', 'second'].map((proof) => ['urn:kafka', proof]),
  )
})
