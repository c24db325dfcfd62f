import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { classifyError, loadDriver } from './driver.ts'

const driver = await loadDriver()
const OP_MSG = 2013

/** Connects to a server that gives every command the same response. Returns both ends of the pooled connection. */
async function connect(compressors: 'zlib'[] = []) {
  const accepted: Socket[] = []
  const opened: Socket[] = []
  const hello = { ok: 1, isWritablePrimary: true, minWireVersion: 0, maxWireVersion: 25, compression: ['zlib'] }
  const body = driver.BSON.serialize(hello)
  const server = createServer((socket) => {
    accepted.push(socket)
    socket.on('data', (request: Buffer) => {
      const head = Int32Array.of(21 + body.length, 0, request.readInt32LE(4), OP_MSG, 0)
      socket.write(Buffer.concat([Buffer.from(head.buffer), Buffer.of(0), body]))
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const onOpened = (message: unknown) => opened.push((message as { socket: Socket }).socket)
  subscribe('net.client.socket', onOpened)
  const url = `mongodb://127.0.0.1:${(server.address() as AddressInfo).port}`
  const client = new driver.MongoClient(url, { serverApi: '1', compressors })
  onTestFinished(async () => {
    unsubscribe('net.client.socket', onOpened)
    for (const socket of accepted) socket.destroy()
    await client.close()
    server.close()
  })
  const ping = (comment = '') =>
    client
      .db()
      .command({ ping: 1, comment })
      .catch((error) => classifyError(driver, error))
  expect(await ping()).toMatchObject({ ok: 1 })
  return { ping, remote: accepted.at(-1)!, local: opened.at(-1)! }
}

test('fails a command that is sent just after the server has closed its connection', async () => {
  const { ping, remote, local } = await connect()
  remote.destroy()
  await once(local, 'finish')
  await setImmediate()
  expect(await ping()).toMatchObject({ kind: 'transient' })
})

test('fails a command whose connection closes while it is compressed', async () => {
  const { ping, remote } = await connect(['zlib'])
  remote.destroy()
  expect(await ping('x'.repeat(1_000_000))).toMatchObject({ kind: 'transient' })
})

test('fails a large command whose connection times out before the server has read it', async () => {
  const { ping, remote, local } = await connect()
  remote.pause()
  const result = ping('x'.repeat(15_000_000))
  while (local.writableLength === 0) await setImmediate()
  local.emit('timeout')
  expect(await result).toMatchObject({ kind: 'transient' })
})

test('fails a large command whose connection is reset before the server has read it', async () => {
  const { ping, remote, local } = await connect()
  remote.pause()
  const result = ping('x'.repeat(15_000_000))
  while (local.writableLength === 0) await setImmediate()
  remote.resetAndDestroy()
  expect(await result).toMatchObject({ kind: 'transient' })
})
