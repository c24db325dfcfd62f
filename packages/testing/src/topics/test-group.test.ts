import { connect } from '@ottla/client'
import { expect, it } from 'vitest'
import { startBroker } from '../start.ts'

it('follows the members and the progress of a share group', async () => {
  await using kafka = await startBroker({ timeout: '60s' })
  await using client = await connect({ bootstrapServers: kafka.bootstrapServers })
  const group = kafka.group('mailers')
  await group.configure({ 'share.auto.offset.reset': 'earliest' })
  await kafka.topic('mails').produce('a', 'b', 'c')
  const worker = client.shareConsumer({ groupId: 'mailers', topics: 'mails', shareAcknowledgementMode: 'explicit' })
  const [first, second, third] = await worker.poll({ timeoutMs: 60_000 })
  await group.expectMembers(1)
  second!.accept()
  third!.reject()
  await worker.commit()
  await expect(group.expectCaughtUp({ timeout: 0 })).rejects.toThrow('mails-0 committed=0 lag=1')
  await expect(kafka.faults.expireSession('mailers')).rejects.toThrow('mailers is a share group')
  first!.accept()
  await worker.close()
  await group.expectMembers(0)
  expect(await group.expectCaughtUp()).toEqual([{ topic: 'mails', partition: 0, committed: 3, lag: 0 }])
})

it('sees a consumer with default settings catch up, but only with the records that it has handled', async () => {
  await using kafka = await startBroker({ topics: ['orders'] })
  await using client = await connect({ bootstrapServers: kafka.bootstrapServers, defaults: 'safe-v1' })
  await kafka.topic('orders').produce('a')
  const consumer = client.consumer({ groupId: 'billing', topics: ['orders'] })
  await consumer.poll({ timeoutMs: 60_000 })
  await expect(kafka.group('billing').expectCaughtUp({ timeout: 100 })).rejects.toThrow('lag=1')
  void consumer.run({ eachRecord() {} })
  expect(await kafka.group('billing').expectCaughtUp()).toMatchObject([{ committed: 1 }])
})

it("names a held record, and sets it aside when the test's clock has advanced", async () => {
  await using kafka = await startBroker({ topics: ['orders', 'dead'], timeout: '60s' })
  await using client = await connect({ bootstrapServers: kafka.bootstrapServers, defaults: 'safe-v2', logger: false })
  await kafka.topic('orders').produce('malformed')
  const consumer = client.consumer({ groupId: 'billing', topics: ['orders'] })
  void consumer.run({ eachRecord: () => Promise.reject(new Error('HTTP 422')), onFailure: { deadLetterTopic: 'dead' } })
  await expect.poll(() => consumer.health().reason, { timeout: 60_000 }).toBe('held')
  await expect(kafka.group('billing').expectCaughtUp({ timeout: 0 })).rejects.toThrow(
    /holding orders-0 at offset 0.*HTTP 422/,
  )
  await kafka.clock.advance('10m')
  await kafka.group('billing').expectCaughtUp()
  await kafka.topic('dead').expectRecords(['malformed'])
})
