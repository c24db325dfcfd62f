// @module-tag slow
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { defineLogger } from '@ottla/platform'
import { HttpForwarder } from '@ottla/platform/node'
import { TestAuthority, temporaryDirectory } from '@ottla/platform/testing'
import { Validator } from '@seriousme/openapi-schema-validator'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { z } from 'zod'
import type { Properties } from '../config/config-def.ts'
import { originalSetting } from '../config/original-settings.ts'
import { defaultPlatform } from '../define/context.ts'
import { defineSink, defineSource } from '../define/define.ts'
import { countingSource } from '../testing/counting-source.ts'
import { clusterSettings, smallBroker, textConverters } from '../testing/simulated-connect.ts'
import { type RunningWorker, startWorker } from '../worker/start-worker.ts'
import { ALGORITHM_HEADER, SIGNATURE_HEADER } from './signature.ts'
import { workerRoutes } from './worker-routes.ts'

const SECRET = 'hunter2-secret'
const folder = temporaryDirectory(afterAll)
const authority = new TestAuthority()
const { certificate, key } = authority.issue({ name: 'worker', hosts: ['127.0.0.1'] })
const tls = { authorities: authority.certificate, identity: { certificateChain: certificate, key } }
const http = new HttpForwarder({ timeoutMs: 60_000, tls: async () => tls })
const counting = countingSource()
const log: string[] = []
const urlsSeen: string[] = []
const leaky = defineSource({
  name: 'Leaky',
  version: '1',
  settings: { url: z.string().describe('Holds a password.'), copy: z.string().optional().describe('Derived from it.') },
  tasks: ({ url }) => [{ copy: `${url}/0` }],
  start: ({ copy = '' }, { logger }) => {
    urlsSeen.push(copy)
    logger.warn({ target: { copy } }, 'connecting')
    throw new Error('no connection', { cause: new Error(`${copy} refused`) })
  },
})
const ported = defineSink({
  name: 'Ported',
  version: '1',
  settings: {},
  original: {
    name: 'A Java sink',
    settings: { 'pool.size': originalSetting.unsupported(), 'proxy.url': originalSetting.unsupported() },
    failsTask: /^proxy\./,
  },
  start: () => ({ put: () => {} }),
})
const lossy = defineSource({
  name: 'Lossy',
  version: '1',
  settings: { url: z.string().describe('Holds a password.') },
  start: ({ url }, { reportGap }) => {
    reportGap!({ code: 'ROWS_SKIPPED', subject: url })
    return { poll: async () => [] }
  },
})
let broker: DiskBroker
let leader: RunningWorker
let follower: RunningWorker

function start(properties: Properties): Promise<RunningWorker> {
  const platform = defaultPlatform(
    defineLogger({ isEnabled: () => true, write: (...line) => log.push(inspect(line, { depth: 9 })) }),
  )
  const common = { 'bootstrap.servers': broker.bootstrap, listeners: 'http://127.0.0.1:0', ...textConverters }
  return startWorker({
    plugins: [counting.plugin, leaky, lossy, ported],
    platform,
    properties: { ...common, ...properties },
  })
}

beforeAll(async () => {
  broker = await startDiskBroker({ settings: smallBroker })
  writeFileSync(join(folder, 'users'), 'admin: open sesame\r\n')
  writeFileSync(join(folder, 'secrets'), `password=${SECRET}\n`)
  const properties = {
    ...clusterSettings('g'),
    listeners: 'https://127.0.0.1:0',
    'listeners.https.ssl.keystore.certificate.chain': certificate,
    'listeners.https.ssl.keystore.key': key,
    'listeners.https.ssl.truststore.certificates': authority.certificate,
    'listeners.https.ssl.client.auth': 'required',
    'rest.basic.auth.file': join(folder, 'users'),
    'session.timeout.ms': '60000',
    'exactly.once.source.support': 'enabled',
    'connector.client.config.override.policy': 'None',
    'config.providers': 'file',
    'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
    'config.providers.file.param.allowed.paths': join(folder, 'secrets'),
  }
  leader = await start(properties)
  follower = await start(properties)
})

afterAll(async () => {
  http.close()
  await Promise.all([leader.stop(), follower.stop()])
  await broker.stop()
})

async function ask(worker: RunningWorker, request: string, body?: unknown, more: Properties = {}) {
  const [method = '', url = ''] = request.split(' ')
  const headers = { 'content-type': 'application/json', authorization: `Basic ${btoa('admin:open sesame')}`, ...more }
  const answer = await http.forward(worker.url, {
    method,
    url,
    headers,
    body: typeof body === 'string' ? body : JSON.stringify(body),
  })
  return { ...answer, text: answer.body.toString() }
}

const statusOf = async (...request: Parameters<typeof ask>) => (await ask(...request)).status
const waitFor = (check: () => unknown) => vi.waitFor(check, 60_000)

test("a follower forwards changes and signs its task configs, and restarts reach each task's worker", async () => {
  for (const name of ['a/b', 'c']) {
    const created = await ask(follower, 'POST /connectors', {
      name,
      config: { 'connector.class': 'Counting', 'tasks.max': 2 },
    })
    expect([created.status, created.headers.location]).toEqual([
      201,
      `${follower.url}/connectors/${encodeURIComponent(name)}`,
    ])
  }
  await waitFor(() => expect(counting.live).toHaveLength(4))
  expect([leader, follower].map(({ herder }) => herder.supervisor.runs.size)).toEqual([3, 3])
  for (const worker of [leader, follower]) {
    for (const task of [0, 1]) expect(await statusOf(worker, `POST /connectors/a%2Fb/tasks/${task}/restart`)).toBe(204)
  }
  await waitFor(() => expect(counting.starts).toHaveLength(8))
  expect(await statusOf(follower, 'DELETE /connectors/c?forward=false')).toBe(409)
})

test("alters a stopped connector's offsets without losing precision, and resets them", async () => {
  await ask(leader, 'POST /connectors', {
    name: 'o',
    config: { 'connector.class': 'Counting' },
    initial_state: 'stopped',
  })
  const offsets = '{"offsets":[{"partition":{"taskId":0},"offset":{"last":9007199254740993}}]}'
  expect(await statusOf(follower, 'PATCH /connectors/o/offsets', offsets)).toBe(200)
  expect((await ask(follower, 'GET /connectors/o/offsets')).text).toBe(offsets)
  await ask(follower, 'DELETE /connectors/o/offsets')
  expect((await ask(leader, 'GET /connectors/o/offsets')).text).toBe('{"offsets":[]}')
  await ask(follower, 'PUT /connectors/o/resume')
  expect(await statusOf(leader, 'DELETE /connectors/o/offsets')).toBe(400)
})

test('requires a certificate and a password, and a valid signature for internal requests', async () => {
  const plain = new HttpForwarder({ timeoutMs: 60_000, authorities: authority.certificate })
  await expect(plain.forward(leader.url, { method: 'GET', url: '/', headers: {} })).rejects.toThrow('did not answer')
  plain.close()
  for (const authorization of ['', `Basic ${btoa('admin:wrong')}`])
    expect(await statusOf(leader, 'GET /connectors/c/tasks', '', { authorization })).toBe(401)
  expect(await statusOf(leader, 'POST /connectors/c/tasks', [])).toBe(400)
  expect(
    await statusOf(leader, 'POST /connectors/c/tasks', [], {
      [SIGNATURE_HEADER]: btoa('x'.repeat(32)),
      [ALGORITHM_HEADER]: 'HmacSHA256',
    }),
  ).toBe(403)
})

test('CVE-2019-12399: a secret inside a value reaches the task, but no response or log', async () => {
  const reference = `\${file:${join(folder, 'secrets')}:password}`
  const config = { name: 'leaky', 'connector.class': 'Leaky', url: `db://me:${reference}@host` }
  const answers = [await ask(leader, 'PUT /connectors/leaky/config', config)]
  await waitFor(() =>
    expect(leader.herder.status('leaky')?.tasks[0]?.trace).toContain('db://me:[hidden]@host/0 refused'),
  )
  for (const part of ['', '/tasks', '/status']) answers.push(await ask(leader, `GET /connectors/leaky${part}`))
  for (const request of ['PUT /connector-plugins/Leaky/config/validate', 'PUT /connectors/leaky/config']) {
    answers.push(
      await ask(leader, request, {
        ...config,
        'tasks.max': reference,
        'key.converter': reference,
        transforms: reference,
      }),
    )
  }
  expect(urlsSeen).toContain(`db://me:${SECRET}@host/0`)
  expect(answers.map(({ status }) => status)).toEqual([201, 200, 200, 200, 200, 400])
  expect([...answers.map(({ text }) => text), ...log].filter((text) => text.includes(SECRET))).toEqual([])
  expect(
    await statusOf(leader, 'PUT /connectors/leaky/config', {
      ...config,
      url: `\${file:${join(folder, 'users')}:admin}`,
    }),
  ).toBe(400)
})

test("CVE-2023-25194: the override policy rejects a connector's login settings", async () => {
  const answer = await ask(leader, 'PUT /connectors/p/config', {
    'connector.class': 'Counting',
    'producer.override.sasl.jaas.config': 'x required;',
  })
  expect([answer.status, answer.text]).toEqual([
    400,
    expect.stringContaining('None does not allow a connector to set sasl.jaas.config'),
  ])
})

test.each([
  '',
  '{',
  '[]',
  '{"name":"n","config":{"a":{}}}',
  `${'['.repeat(100_000)}1234567890123456789${']'.repeat(100_000)}`,
])('returns 400 for an invalid body: %#', async (body) => {
  expect(await statusOf(leader, 'POST /connectors', body)).toBe(400)
})

test.each(['.', '..', ' .. '])('rejects the connector name "%s", which no URL can refer to', async (name) => {
  const { status, text } = await ask(leader, 'POST /connectors', { name, config: { 'connector.class': 'Counting' } })
  expect([status, text]).toEqual([400, expect.stringContaining('a URL cannot refer to it')])
})

test('describes every route in valid OpenAPI', async () => {
  const document = JSON.parse((await ask(leader, 'GET /openapi.json')).text)
  expect(await new Validator().validate(document)).toEqual({ valid: true })
  const routes = workerRoutes({ hasAdmin: true, hasMetrics: false })
  const ids = routes.map(({ method, path }) => document.paths[path][method.toLowerCase()].operationId)
  expect(new Set(ids).size).toBe(routes.length)
  // OPTIONS returns the methods that the router actually serves for each path.
  for (const [path, operations] of Object.entries<object>(document.paths)) {
    const { allow } = (await ask(leader, `OPTIONS ${path.replace(/\{\w+\}/g, '0')}`)).headers
    const served = allow!.split(', ').filter((method) => method !== 'HEAD' && method !== 'OPTIONS')
    expect(served.sort(), path).toEqual(
      Object.keys(operations)
        .map((method) => method.toUpperCase())
        .sort(),
    )
  }
})

test('returns results that match the OpenAPI description', async () => {
  const config = { 'connector.class': 'Counting', name: 'described' }
  await ask(leader, 'PUT /connectors/described/config', config)
  await waitFor(() => expect(leader.herder.status('described')?.tasks).toHaveLength(1))
  const names: Properties = { connectors: 'described', 'connector-plugins': 'Counting', admin: 'root' }
  for (const { method, path, result } of workerRoutes({ hasAdmin: true, hasMetrics: false })) {
    if (method !== 'GET' && !path.endsWith('/validate')) continue
    const url = path.replace('{name}', names[path.split('/')[1]!]!).replace('{task}', '0')
    const { status, text } = await ask(leader, `${method} ${url}`, method === 'GET' ? '' : config)
    // zod drops undeclared fields, so equality shows that the schema declares them all.
    expect([status, result!.parse(JSON.parse(text))], path).toEqual([200, JSON.parse(text)])
  }
})

test('sets a log level across the cluster', async () => {
  expect(await statusOf(follower, 'PUT /admin/loggers/org.apache.kafka?scope=cluster', { level: 'error' })).toBe(204)
  await waitFor(() => expect(leader.herder.parts.platform.logger.isEnabled('warn')).toBe(false))
})

test('can disable /admin and add headers, and fails to start with an unknown extension', async () => {
  await expect(start({ 'rest.extension.classes': 'com.example.Login' })).rejects.toThrow(
    'only BasicAuthSecurityRestExtension',
  )
  const worker = await start({
    'admin.listeners': '',
    'access.control.allow.origin': '*',
    'response.http.headers.config': '"add X-A: 1, 2", set X-B: 3',
  })
  const answer = await ask(worker, 'GET /admin/loggers', '', { origin: 'http://console.example' }).finally(worker.stop)
  expect(answer).toMatchObject({
    status: 404,
    headers: { 'access-control-allow-origin': '*', 'x-a': '1, 2', 'x-b': '3' },
  })
})

test('rejects foreign web pages, and serves other clients under any host name', async () => {
  const worker = await start({ 'access.control.allow.origin': 'https://ui.example' })
  const statusWith = async (headers: Record<string, string>) =>
    (await ask(worker, 'GET /connectors', '', headers)).status
  try {
    expect(await statusWith({ origin: 'http://other.example' })).toBe(403)
    expect(await statusWith({ host: 'other.example:8083', origin: 'http://other.example:8083' })).toBe(403)
    expect(await statusWith({ host: 'connect.internal:8083' })).toBe(200)
    expect(await statusWith({ host: 'connect.internal:8083', origin: 'https://ui.example' })).toBe(200)
  } finally {
    await worker.stop()
  }
})

test('a standalone worker runs a connector with unsupported settings, unless it comes from the REST API', async () => {
  const settings = {
    'connector.class': 'Ported',
    topics: 'ported',
    'pool.size': '4',
    'value.converter': 'io.confluent.connect.avro.AvroConverter',
    'value.converter.schema.registry.url': 'http://127.0.0.1:1',
    'value.converter.schema.reflection': 'true',
  }
  const worker = await start({})
  try {
    await worker.herder.putConnector('ported', settings)
    await waitFor(() => expect(worker.herder.status('ported')?.tasks).toMatchObject([{ state: 'RUNNING' }]))
    const warnings = () => log.filter((line) => line.includes('setting needs attention')).join()
    for (const name of ['pool.size', 'value.converter.schema.reflection'])
      await waitFor(() => expect(warnings()).toContain(name))
    const withProxy = worker.herder.putConnector('proxied', { ...settings, 'proxy.url': 'http://127.0.0.1:1' })
    await expect(withProxy).rejects.toThrow(/^proxy.url is not supported by this plug-in.$/)
    for (const method of ['PUT', 'PATCH']) {
      const { status, text } = await ask(worker, `${method} /connectors/ported/config`, settings)
      expect([status, text]).toEqual([400, expect.stringContaining('pool.size is not supported')])
    }
    await expect(leader.herder.putConnector('ported', settings)).rejects.toThrow('pool.size is not supported')
  } finally {
    await worker.stop()
  }
})

test('lists a gap without its secrets, and any worker takes its acknowledgement', async () => {
  const config = {
    'connector.class': 'Lossy',
    url: `\${file:${join(folder, 'secrets')}:password}`,
    'task.on.gap': 'stop',
  }
  await ask(leader, 'PUT /connectors/lossy/config', config)
  const list = async (path: string) => JSON.parse((await ask(follower, `GET ${path}`)).text).gaps
  const state = () => leader.herder.status('lossy')?.tasks[0]?.state
  await waitFor(async () => expect([state(), await list('/gaps')]).toMatchObject(['FAILED', [{ subject: '[hidden]' }]]))
  const acknowledge = `POST /connectors/lossy/gaps/${(await list('/connectors/lossy/gaps'))[0].id}/acknowledge`
  expect(await statusOf(follower, acknowledge, undefined, { authorization: '' })).toBe(401)
  expect(await statusOf(follower, 'POST /connectors/lossy/gaps/other/acknowledge')).toBe(404)
  expect(await statusOf(follower, acknowledge)).toBe(204)
  await waitFor(async () => expect([state(), await list('/gaps')]).toEqual(['RUNNING', []]))
})
