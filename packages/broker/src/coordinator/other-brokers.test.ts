import { EMPTY_IMAGE } from '@ottla/metadata'
import { World } from '@ottla/platform/simulated'
import { metadataApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { testConfig } from '../testing/test-settings.ts'
import { OtherBrokers } from './other-brokers.ts'

it.each([
  [-1, 'the partition has no leader'],
  [4, 'broker 4 is not registered'],
])('says why broker %i cannot be asked', async (brokerId, message) => {
  const { platform } = new World('other brokers').node('broker')
  const config = testConfig({ host: 'broker', port: 9092, directory: '/data' })
  const others = new OtherBrokers({ ...platform, config: () => config, image: () => EMPTY_IMAGE })
  await expect(others.ask(brokerId, metadataApi, { topics: [] })).rejects.toThrow(message)
})
