import type { AddressInfo } from 'node:net'
import { createServer, type TlsOptions } from 'node:tls'
import type { ListenOptions, Network, NetworkListener } from '../network.ts'
import { NodeNetwork } from '../node/network/network.ts'
import { networkError } from '../node/network/network-error.ts'
import { NodeSocket } from '../node/network/socket.ts'
import type { TestCertificate } from './certificates.ts'

/** Returns the real network, with listeners that use TLS. */
export function encryptedNetwork({ certificate, key }: TestCertificate, options: TlsOptions = {}): Network {
  const listen = ({ host, port, onConnection }: ListenOptions) => {
    const server = createServer({ cert: certificate, key, allowHalfOpen: true, ...options })
    server.on('secureConnection', (socket) => onConnection(new NodeSocket(socket)))
    return new Promise<NetworkListener>((resolve, reject) => {
      server.on('error', (error) => reject(networkError('listen', { host, port }, error)))
      server.listen(port, host, () => {
        const close = async () => {
          server.close()
        }
        resolve({ host, port: (server.address() as AddressInfo).port, close })
      })
    })
  }
  const network = new NodeNetwork()
  return { listen, connect: (address) => network.connect(address), lookup: (host) => network.lookup(host) }
}
