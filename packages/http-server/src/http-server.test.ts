import { once } from 'node:events'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { type LogFields, type Logger, NetworkError } from '@ottla/platform'
import { NodeClock } from '@ottla/platform/node'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { HttpError } from './http-error.ts'
import { HttpServer, type HttpServerOptions } from './http-server.ts'

const clock = new NodeClock()
const anywhere = { host: '127.0.0.1', port: 0 }
let logged: { fields: LogFields; message: string }[]
let running: HttpServer[]

beforeEach(() => {
  logged = []
  running = []
})

afterEach(() => Promise.all(running.map((server) => server.stop())))

async function start(options: Partial<HttpServerOptions>): Promise<string> {
  const logger = {
    error: (fields: LogFields, message: string) => logged.push({ fields, message }),
  } as unknown as Logger
  const server = await HttpServer.start({ listeners: [anywhere], routes: () => undefined, clock, logger, ...options })
  running.push(server)
  return `http://127.0.0.1:${server.listeners[0]!.port}`
}

async function ask(url: string, init?: RequestInit): Promise<[status: number, body: unknown]> {
  const response = await fetch(url, init)
  return [response.status, await response.json()]
}

it('serves requests on every listener', async () => {
  const routes: HttpServerOptions['routes'] = (server) => server.get('/', () => ({ hello: 'world' }))
  await start({ routes, listeners: [anywhere, { host: '', port: 0 }] })
  for (const { port } of running[0]!.listeners) {
    expect(await ask(`http://127.0.0.1:${port}/`)).toEqual([200, { hello: 'world' }])
  }
})

it('serves cached responses directly, and passes other requests to the routes', async () => {
  const url = await start({
    answerAtOnce: (request) =>
      request.url === '/known' ? { body: '"ü"', headers: { 'content-type': 'application/json' } } : undefined,
    routes: (server) => server.get('/*', () => ({ from: 'a route' })),
  })
  for (let count = 0; count < 2; count += 1) {
    expect(await ask(`${url}/known`)).toEqual([200, 'ü'])
    expect(await ask(`${url}/other`)).toEqual([200, { from: 'a route' }])
  }
})

it('reports request errors as JSON', async () => {
  const url = await start({
    bodyBytesMax: 10,
    routes: (server) => {
      server.post('/subjects', () => {
        throw new HttpError(404, 'Subject not found.', { errorCode: 40401 })
      })
    },
  })
  const post = (body: string) =>
    ask(`${url}/subjects`, { method: 'POST', body, headers: { 'content-type': 'application/json' } })
  expect(await post('{}')).toEqual([404, { error_code: 40401, message: 'Subject not found.' }])
  expect(await post('{"a":"too long"}')).toEqual([413, { error_code: 413, message: 'Request body is too large' }])
  expect(await post('{')).toEqual([400, { error_code: 400, message: expect.stringContaining('JSON') }])
  expect(await ask(`${url}/none`)).toEqual([404, { error_code: 404, message: 'there is no GET /none here' }])
  expect(await ask(`${url}/%zz`)).toEqual([400, { error_code: 400, message: "'/%zz' is not a valid url component" }])
  expect(logged).toEqual([])
})

it('hides an internal error from the client, and logs it', async () => {
  const error = new Error('the password is 1234')
  const url = await start({
    routes: (server) => {
      server.get('/', () => {
        throw error
      })
    },
  })
  expect(await ask(url)).toEqual([500, { error_code: 500, message: "internal error; see the server's log" }])
  expect(logged).toEqual([{ fields: { method: 'GET', url: '/', error }, message: 'an HTTP request failed' }])
})

it('listens on no address if one of them is in use', async () => {
  await start({})
  const [taken] = running[0]!.listeners
  const failure = await start({ listeners: [anywhere, taken!] }).catch((error: unknown) => error)
  expect(failure).toBeInstanceOf(NetworkError)
  expect(failure).toMatchObject({ kind: 'address-in-use', ...taken })
})

it('completes in-flight requests before it stops, and closes stuck connections', async () => {
  const answers: ((answer: object) => void)[] = []
  const url = await start({
    stopWithinMs: 100,
    routes: (server) => {
      server.get('/slow', () => new Promise((resolve) => void answers.push(resolve)))
      server.post('/half', () => ({}))
    },
  })
  const slow = ask(`${url}/slow`)
  const stuck = connect(running[0]!.listeners[0]!.port, '127.0.0.1')
  stuck.resume().write('POST /half HTTP/1.1\r\nhost: here\r\ncontent-length: 5\r\n\r\n')
  const closed = once(stuck, 'close')
  await vi.waitFor(() => expect(answers).toHaveLength(1), 60_000)
  const stopped = running.pop()!.stop()
  answers[0]!({ text: 'done' })
  expect(await slow).toEqual([200, { text: 'done' }])
  await Promise.all([stopped, closed])
})

it('accepts both IPv4 and IPv6 on 0.0.0.0, as a Java server does', async () => {
  const hasIpv6 = Object.values(networkInterfaces()).some((ones) => ones?.some(({ address }) => address === '::1'))
  await start({ routes: (server) => server.get('/', () => ({})), listeners: [{ host: '0.0.0.0', port: 0 }] })
  for (const host of hasIpv6 ? ['127.0.0.1', '[::1]'] : ['127.0.0.1']) {
    expect(await ask(`http://${host}:${running[0]!.listeners[0]!.port}/`)).toEqual([200, {}])
  }
})
