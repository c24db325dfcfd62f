import { createServer } from 'node:http'
import { listenLocally } from '@ottla/platform/testing'
import { RegistryClient } from '@ottla/serdes'
import { HIDDEN_SCHEMA } from '@ottla/serdes/schemas'
import { expect, it, onTestFinished } from 'vitest'
import { FormatGuesser } from './guess-format.ts'

it('prints a BIGINT whose bytes look like the id of a schema with a forbidden reference', async () => {
  const server = createServer(({ url }, response) => {
    const references = [{ name: 'Money', subject: 'shop.Money', version: 1 }]
    if (url?.startsWith('/schemas/')) response.end(JSON.stringify({ schema: '["null","Money"]', references }))
    else
      response.writeHead(404).end(JSON.stringify({ error_code: 40401, message: `Subject not found. ${HIDDEN_SCHEMA}` }))
  })
  onTestFinished(() => server.close().closeAllConnections())
  const registry = new RegistryClient({ urls: [`http://127.0.0.1:${await listenLocally(server)}`] })
  onTestFinished(() => registry.close())
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64BE(20_000_000n)
  expect(await new FormatGuesser('orders', 'key', registry).format(bytes)).toBe('20000000')
})
