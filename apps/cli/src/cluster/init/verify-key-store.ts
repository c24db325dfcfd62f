import { duplexPair } from 'node:stream'
import { connect, createServer } from 'node:tls'

/**
 * Returns the reason that peers would reject a node's certificate, as a server or as a client. It runs a TLS handshake
 * in memory, so that every constraint of the authority counts: names, path length and key usage.
 */
export function findRejection(keyStore: string, trusted: string): Promise<string | undefined> {
  const identity = { key: keyStore, cert: keyStore, ca: trusted, rejectUnauthorized: false }
  const [near, far] = duplexPair()
  return new Promise<string | undefined>((resolve) => {
    const fail = ({ message }: Error) => resolve(message)
    const client = connect({ ...identity, socket: near, checkServerIdentity: () => undefined }).on('error', fail)
    createServer({ ...identity, requestCert: true }, (server) => {
      const rejecting = [client, server].find(({ authorized }) => !authorized)
      resolve(rejecting && String(rejecting.authorizationError))
    })
      .on('tlsClientError', fail)
      .emit('connection', far)
  }).finally(() => {
    near.destroy()
    far.destroy()
  })
}
