import { alterClientQuotasApi, describeClientQuotasApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { ServedBroker } from '../testing/served-broker.ts'

it('keeps quotas across a restart', async () => {
  const served = await ServedBroker.start('quotas')
  const entity = [{ entityType: 'user', entityName: 'al' }]
  const ops = [{ key: 'producer_byte_rate', value: 1024, remove: false }]
  const { entries } = await served.send(alterClientQuotasApi, { entries: [{ entity, ops }] })
  expect(entries).toMatchObject([{ errorCode: 0, errorMessage: null, entity }])
  await served.world.run(async () => {
    served.simulated.kill()
    await served.simulated.start()
  })
  await served.reconnect()
  const told = await served.send(describeClientQuotasApi, { components: [], strict: false })
  expect(told.entries).toMatchObject([{ entity, values: [{ key: 'producer_byte_rate', value: 1024 }] }])
})
