import { parseBrokerConfig, singleNodeSettings } from '@ottla/broker-config'
import { type ConnectOptions, type ListenOptions, type Network, NetworkError } from '@ottla/platform'
import { describe, expect, it } from 'vitest'
import { withFollowerBuffer, withSocketSettings } from './node-network.ts'

/** Returns a follower's network with these settings, in which every attempt is recorded and then times out. */
function networkWith(settings: Record<string, string>) {
  const attempts: (ListenOptions | ConnectOptions)[] = []
  const timeOut = (options: ListenOptions | ConnectOptions) => {
    attempts.push(options)
    return Promise.reject(new NetworkError('timeout', { operation: 'connect', ...options }))
  }
  const inner: Network = { listen: timeOut, connect: timeOut, lookup: async () => [] }
  const config = parseBrokerConfig(new Map([...singleNodeSettings, ...Object.entries(settings)])).config!
  return { attempts, network: withFollowerBuffer(withSocketSettings(inner, config), config) }
}

const ADDRESS = { host: 'node', port: 9092 }

describe('socket settings', () => {
  it.each<[Record<string, string>, object, object]>([
    [{}, {}, {}],
    [{ 'socket.send.buffer.bytes': '-1', 'replica.socket.receive.buffer.bytes': '-1' }, {}, {}],
    [
      { 'socket.send.buffer.bytes': '102400', 'socket.listen.backlog.size': '50' },
      { sendBufferBytes: 102400, backlog: 50 },
      {},
    ],
    [
      { 'socket.receive.buffer.bytes': '4096', 'replica.socket.receive.buffer.bytes': '8192' },
      { receiveBufferBytes: 4096 },
      { receiveBufferBytes: 8192 },
    ],
  ])('applies only the explicit sizes of %j', async (settings, listening, connecting) => {
    const { attempts, network } = networkWith(settings)
    const onConnection = () => {}
    await expect(network.listen({ ...ADDRESS, onConnection })).rejects.toThrow('timeout')
    await expect(network.connect({ ...ADDRESS, timeoutMs: 2_000 })).rejects.toThrow('timeout')
    expect(attempts).toEqual([
      { ...ADDRESS, onConnection, ...listening },
      { ...ADDRESS, timeoutMs: 2_000, ...connecting },
    ])
  })

  it('doubles the connection timeout of an address after each timeout, up to the maximum', async () => {
    const { attempts, network } = networkWith({
      'socket.connection.setup.timeout.ms': '100',
      'socket.connection.setup.timeout.max.ms': '300',
    })
    for (const port of [1, 1, 1, 1, 2]) {
      await expect(network.connect({ ...ADDRESS, port, timeoutMs: 30_000 })).rejects.toThrow('timeout')
    }
    expect(attempts).toMatchObject([100, 200, 300, 300, 100].map((timeoutMs) => ({ timeoutMs })))
  })
})
