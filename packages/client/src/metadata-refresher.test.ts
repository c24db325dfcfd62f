import { World } from '@ottla/platform/simulated'
import { type MetadataRequest, metadataResponse } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import type { Connection } from './connection/connection.ts'
import { ConnectionError } from './connection/connection-error.ts'
import { ClusterMetadata } from './metadata.ts'
import { MetadataRefresher } from './metadata-refresher.ts'

it('drops the known brokers if they keep failing to return metadata', async () => {
  const world = new World(1)
  const metadata = new ClusterMetadata()
  let isSilent = false
  const connection = {
    close: () => undefined,
    async send(_api: unknown, _request: MetadataRequest) {
      if (isSilent) throw new ConnectionError('timeout', 'Metadata was not answered')
      return metadataResponse.create({ brokers: [{ nodeId: 1, host: 'h', port: 1 }] })
    },
  } as unknown as Connection
  const { clock } = world.node('client').platform
  const refresher = new MetadataRefresher(metadata, {
    clock,
    backoffMs: 0,
    rebootstrapAfterMs: 1_000,
    connection: async () => connection,
  })
  const ask = () => refresher.refresh({ topics: [] }).catch((error: ConnectionError) => error.kind)
  await world.run(async () => {
    await ask()
    isSilent = true
    expect([await ask(), metadata.brokers.size]).toEqual(['timeout', 1])
    await world.sleep(900)
    isSilent = false
    await ask()
    isSilent = true
    await world.sleep(900)
    // The successful response in between reset the timer.
    expect([await ask(), metadata.brokers.size]).toEqual(['timeout', 1])
    await world.sleep(1_000)
    expect([await ask(), metadata.brokers.size]).toEqual(['timeout', 0])
  })
})
