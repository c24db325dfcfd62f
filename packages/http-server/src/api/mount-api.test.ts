import { once } from 'node:events'
import { request as httpRequest } from 'node:http'
import { json } from 'node:stream/consumers'
import { NodeClock } from '@ottla/platform/node'
import { Validator } from '@seriousme/openapi-schema-validator'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { z } from 'zod'
import { acceptWebSocket } from '../accept-websocket.ts'
import { HttpError, HttpServer, WebGuard } from '../index.ts'
import { describeApis } from '../open-api.ts'
import {
  type Call,
  createPasswordCheck,
  HttpResponse,
  mountApi,
  openEventStream,
  type Route,
  route,
  unauthorized,
} from './index.ts'

const routes: Route<Call<string>>[] = [
  route({
    method: 'POST',
    path: '/tables/{name}/rows:add',
    body: z.object({ rows: z.int() }).default({ rows: 1 }),
    result: z.object({ user: z.string(), name: z.string(), rows: z.int() }),
    status: 201,
    handle: ({ user, params, body }) => ({ user, name: params.name!, rows: body.rows }),
  }),
  { method: 'GET', path: '/info', isPublic: true, handle: () => undefined },
  { method: 'GET', path: '/syntax', handle: () => Promise.reject(new SyntaxError('line 1')) },
  { method: 'GET', path: '/bug', handle: () => Promise.reject(new Error('a secret')) },
  {
    method: 'GET',
    path: '/events',
    isStreaming: true,
    async handle({ reply, query }) {
      const stream = openEventStream(reply.raw)
      await stream.send([{ name: 'row', id: '1', data: 'a\n\nevent: forged' }])
      if ('fail' in (query as object)) throw new Error('in the middle')
      stream.end()
    },
  },
  {
    method: 'GET',
    path: '/socket',
    isStreaming: true,
    handle: ({ reply, user }) => acceptWebSocket(reply.raw, { messageBytesMax: 10 }, (socket) => socket.send(user)),
  },
]
const login = { authorization: `Basic ${btoa('ann:a:b')}` }
const logged: unknown[] = []
let server: HttpServer
let url: string

beforeAll(async () => {
  const isValid = createPasswordCheck([['ann', 'a:b']])
  const guard = new WebGuard({
    serverName: 'it',
    originsSetting: 'origins',
    origins: [],
    hosts: [],
    takesAnyHost: false,
  })
  server = await HttpServer.start({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    clock: new NodeClock(),
    logger: { error: (fields) => logged.push(fields.url) },
    routesWebSockets: true,
    routes(fastify) {
      guard.protect(fastify)
      mountApi(fastify, {
        routes,
        listsMethods: true,
        authenticate({ headers }) {
          if (isValid(headers.authorization)) return 'ann'
          throw unauthorized('log in', 'Basic realm="test"')
        },
        errors: {
          explain: (error) => (error instanceof SyntaxError ? new HttpError(400, error.message) : undefined),
          body: ({ message }) => ({ '@type': 'error', message }),
        },
      })
      const handle = ({ body }: Call) => new HttpResponse(200, body as string, 'application/json')
      mountApi(fastify, { routes: [{ method: 'POST', path: '/echo', handle }], bodies: 'text' })
    },
  })
  url = `http://127.0.0.1:${server.listeners[0]!.port}`
})

afterAll(() => server.stop())

async function ask(method: string, path: string, body?: string, headers: object = login) {
  const type = body === undefined ? {} : { 'content-type': 'application/json' }
  const response = await fetch(url + path, { method, body: body ?? null, headers: { ...type, ...headers } })
  return [response.status, await response.text()]
}

it('passes the user, the parameters and the parsed body to a handler', async () => {
  expect(await ask('POST', '/tables/a%2Fb/rows:add', '{"rows":2}')).toEqual([
    201,
    '{"user":"ann","name":"a/b","rows":2}',
  ])
  expect(await ask('POST', '/tables/a/rows:add', '{"rows":"2"}')).toEqual([400, expect.stringContaining('rows: ')])
})

it('keeps the rules of one API away from the routes of another', async () => {
  expect(await ask('POST', '/echo', '9007199254740993', {})).toEqual([200, '9007199254740993'])
  expect(await ask('GET', '/echo')).toEqual([404, expect.stringContaining('"error_code":404')])
  expect(await ask('PUT', '/info')).toEqual([405, expect.stringContaining('"@type"')])
})

it('rejects a missing login before the body has arrived, except on a public route', async () => {
  const sent = httpRequest(`${url}/tables/a/rows:add`, {
    method: 'POST',
    agent: false,
    headers: { 'content-length': 100 },
  })
  sent.write('{')
  const [response] = await once(sent, 'response')
  expect([response.statusCode, response.headers['www-authenticate']]).toEqual([401, 'Basic realm="test"'])
  expect(await json(response)).toEqual({ '@type': 'error', message: 'log in' })
  sent.destroy()
  expect(await ask('GET', '/info', undefined, {})).toEqual([204, ''])
})

it('explains known errors, and logs a bug without the query', async () => {
  expect(await ask('GET', '/syntax')).toEqual([400, '{"@type":"error","message":"line 1"}'])
  expect(await ask('GET', '/bug?access_token=t')).toEqual([500, expect.not.stringContaining('secret')])
  expect(logged.splice(0)).toEqual(['/bug'])
})

it('sends events, and breaks the connection if a stream fails', async () => {
  expect(await ask('GET', '/events')).toEqual([200, 'event: row\nid: 1\ndata: a\ndata: \ndata: event: forged\n\n'])
  await expect(ask('GET', '/events?fail')).rejects.toThrow()
  expect(logged.splice(0)).toEqual(['/events'])
})

it('opens a WebSocket only after the guard and the login, and closes it after a message that is too long', async () => {
  const errorOf = async (options: object) => (await once(new WebSocket(`${url}/socket`, options), 'error'))[0].message
  expect(await errorOf({})).toContain('401')
  expect(await errorOf({ headers: login, origin: 'https://other.example' })).toContain('403')
  const socket = new WebSocket(`${url}/socket`, { headers: login })
  expect(String((await once(socket, 'message'))[0])).toBe('ann')
  socket.send('x'.repeat(11))
  expect((await once(socket, 'close'))[0]).toBe(1009)
})

it('describes the routes in valid OpenAPI', async () => {
  const apis = [{ mediaType: 'application/json', routes }]
  const document = describeApis({ info: { title: 'Test', version: '1' }, apis })
  expect(await new Validator().validate({ ...document })).toEqual({ valid: true })
  expect(Object.keys(document.paths)).toEqual(routes.map(({ path }) => path))
  expect(document.paths['/tables/{name}/rows:add']!.post).toMatchObject({
    requestBody: { required: false },
    responses: { 201: { content: { 'application/json': { schema: { required: ['user', 'name', 'rows'] } } } } },
  })
})
