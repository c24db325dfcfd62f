import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { TLSSocket } from 'node:tls'
import { TestAuthority } from '@ottla/platform/testing'
import { expect, it, onTestFinished } from 'vitest'
import { MysqlConnection } from './mysql-connection.ts'

/** The greeting of a server that offers TLS. Its capability flags are all set in the lower half. */
const GREETING = Buffer.concat([
  Buffer.from('\x0a8.0.0\0\x01\0\0\0' + '12345678\0'),
  Buffer.from([0xdf, 0xff, 45, 2, 0, 0x08, 0, 21]),
  Buffer.alloc(10),
  Buffer.from('123456789012\0mysql_native_password\0'),
])
const SSL_REQUEST_BYTES = 36

/** Returns whether the client sent its login to a server whose trusted certificate names `certificateHost`. */
async function sendsLogin(host: string, certificateHost: string, sslmode: string): Promise<boolean> {
  const authority = new TestAuthority()
  const { certificate: cert, key } = authority.issue({ name: 'server', hosts: [certificateHost] })
  const folder = mkdtempSync(join(tmpdir(), 'mysql-tls-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'ca.pem'), authority.certificate)
  let hasLogin = false
  const server = createServer(async (socket) => {
    socket.write(Buffer.concat([Buffer.from([GREETING.length, 0, 0, 0]), GREETING]))
    while (socket.read(SSL_REQUEST_BYTES) === null) await once(socket, 'readable')
    const secure = new TLSSocket(socket, { isServer: true, cert, key })
    secure.on('error', () => secure.destroy())
    secure.once('data', () => {
      hasLogin = true
      secure.destroy()
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const parameters = new Map(Object.entries({ sslmode, sslrootcert: join(folder, 'ca.pem') }))
  const { port } = server.address() as AddressInfo
  const opening = MysqlConnection.open({ host, port, database: 'shop', user: 'u', password: 'p', parameters })
  await expect(opening).rejects.toThrow('cannot connect')
  return hasLogin
}

it.each([
  ['127.0.0.1', '127.0.0.1', 'VERIFY_IDENTITY', true],
  ['127.0.0.1', 'localhost', 'VERIFY_IDENTITY', false],
  ['localhost', 'localhost', 'VERIFY_IDENTITY', true],
  ['localhost', '127.0.0.1', 'VERIFY_IDENTITY', false],
  ['127.0.0.1', 'db.example.com', 'VERIFY_CA', true],
])('connecting to %s with a certificate for %s and %s logs in: %s', async (host, certificateHost, mode, expected) => {
  expect(await sendsLogin(host, certificateHost, mode)).toBe(expected)
})
