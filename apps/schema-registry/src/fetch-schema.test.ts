import { createServer, type RequestListener } from 'node:http'
import { listenLocally } from '@ottla/platform/testing'
import { afterEach, expect, it } from 'vitest'
import { fetchSchemaFrom } from './fetch-schema.ts'

const servers: ReturnType<typeof createServer>[] = []

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener)
  servers.push(server)
  return `127.0.0.1:${await listenLocally(server)}`
}

afterEach(() => {
  for (const server of servers.splice(0)) server.close()
})

it('fetches only from the allowed hosts', async () => {
  const trusted = await serve((_request, response) => response.end('{"type":"string"}'))
  let requestCount = 0
  const other = await serve((_request, response) => {
    requestCount++
    response.end('{}')
  })
  const fetchSchema = fetchSchemaFrom([trusted])
  expect(await fetchSchema(`http://${trusted}/a.json`)).toBe('{"type":"string"}')
  expect(await fetchSchema(`http://${other}/a.json`)).toBeUndefined()
  expect(requestCount).toBe(0)
})

it('rejects redirects, error responses and oversized responses', async () => {
  let requestCount = 0
  const other = await serve((_request, response) => {
    requestCount++
    response.end('{}')
  })
  const trusted = await serve(({ url }, response) => {
    if (url === '/moved') response.writeHead(302, { location: `http://${other}/` }).end()
    else if (url === '/gone') response.writeHead(404).end()
    else response.end(Buffer.alloc(2 * 1024 * 1024, ' '))
  })
  const fetchSchema = fetchSchemaFrom([trusted])
  await expect(fetchSchema(`http://${trusted}/moved`)).rejects.toThrow()
  expect(requestCount).toBe(0)
  await expect(fetchSchema(`http://${trusted}/gone`)).rejects.toThrow('the host responded with status 404')
  await expect(fetchSchema(`http://${trusted}/long`)).rejects.toThrow('more than 1048576 bytes')
})
