// @ts-nocheck

import { createServer } from 'node:http'
import { listenLocally } from '@ottla/platform/testing'
import { expect, onTestFinished, test } from 'vitest'
import { createStubContext } from '../../testing/stub-context.ts'
import { ServiceError } from '../service-error.ts'
import { PeerClient, TABLE_ROWS_PATH, toBase64 } from './peer-client.ts'
import { queryRoutes } from './query-routes.ts'

const range = { min: 0, max: 1 }
const read = { table: 'Q', partitions: [0], windowStart: range, windowEnd: range }

/** Reads a table from a server that responds with `handle`. Returns the batches, followed by the error, if any. */
async function readFrom(handle, signal = new AbortController().signal) {
  const server = createServer(handle)
  const port = await listenLocally(server)
  onTestFinished(() => server.close().closeAllConnections())
  const results = []
  try {
    const host = { host: '127.0.0.1', port }
    for await (const rows of new PeerClient('http').readTable(host, read, { authorization: 'Basic x' }, signal))
      results.push(rows)
  } catch (error) {
    results.push(error)
  }
  return results
}

test('a failure after the first rows reaches the other server with its reason', async () => {
  const context = createStubContext()
  const { handle } = queryRoutes.find(({ path }) => path === TABLE_ROWS_PATH)
  async function* readLocalTable(_read, caller) {
    yield [[caller]]
    context.clock.advance(0)
    throw new ServiceError('unavailable', 'moved')
  }
  expect(
    await readFrom(
      ({ headers }, raw) =>
        void handle({
          ...context,
          caller: headers.authorization,
          service: { readLocalTable },
          reply: { raw },
          readBody: () => read,
        }),
    ),
  ).toMatchObject([[['Basic x']], { reason: 'migrated', message: expect.stringMatching(/rows: moved$/) }])
})

test.each([
  [429, { kind: 'tooManyRequests' }],
  [503, { reason: 'migrated' }],
  [500, { kind: 'badGateway' }],
])('the status %i of another server becomes %j', async (status, error) => {
  expect(await readFrom((_request, response) => response.writeHead(status).end('{"message":"no"}'))).toMatchObject([
    { ...error, message: expect.stringMatching(/: no$/) },
  ])
})

test('a response without its last line is incomplete', async () => {
  expect(await readFrom((_request, response) => response.end(toBase64([['a']])))).toMatchObject([
    [['a']],
    { message: expect.stringContaining('incomplete') },
  ])
})

test('an aborted read fails with the reason of its signal', async () => {
  const abort = new AbortController()
  expect(await readFrom(() => abort.abort('left'), abort.signal)).toEqual(['left'])
})
