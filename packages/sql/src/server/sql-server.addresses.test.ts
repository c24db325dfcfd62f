// @ts-nocheck
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { startSqlBroker, TestServer } from '../testing/test-server.ts'

let broker: Awaited<ReturnType<typeof startSqlBroker>>

beforeAll(async () => {
  broker = await startSqlBroker()
})
afterAll(() => broker.stop())

test.each([
  ['http://sql.example', 'sql.example:80'],
  ['http://sql.example:81/', 'sql.example:81'],
])('a server that advertises %s lists itself as %s', async (url, address) => {
  const sql = await TestServer.start(broker, { 'ksql.advertised.listener': url })
  onTestFinished(() => sql.stop())
  expect(Object.keys((await sql.ask('/clusterStatus/')).clusterStatus)).toEqual([address])
})

test.each([
  ['sql.example', undefined, 'http'],
  ['https://sql.example', undefined, 'http'],
  ['http://sql.example', {}, 'https'],
])('a server cannot advertise %s with the TLS identity %j', async (url, tls, scheme) => {
  await expect(TestServer.start(broker, { 'ksql.advertised.listener': url }, { tls })).rejects.toMatchObject({
    code: 'invalid-property',
    message: expect.stringContaining(`such as ${scheme}://`),
  })
})
