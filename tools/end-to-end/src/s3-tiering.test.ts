// @module-tag end-to-end
import { randomBytes } from 'node:crypto'
import { connect, succeeded } from '@ottla/client'
import { BrokerProcess, ottla } from '@ottla/rig'
import { hasMinio, startMinio } from '@ottla/tiered-storage/testing'
import { expect, it, onTestFinished, vi } from 'vitest'

it.skipIf(!hasMinio)(
  'the bundled broker reads back the records that it has moved to S3',
  async () => {
    const minio = await startMinio()
    onTestFinished(() => minio.stop())
    const settings = {
      'remote.log.storage.system.enable': 'true',
      'remote.log.manager.task.interval.ms': '100',
      'log.retention.check.interval.ms': '100',
      'log.initial.task.delay.ms': '100',
      ...(await minio.createStore('cold')),
    }
    const broker = await BrokerProcess.launch(ottla(), { settings })
    onTestFinished(() => broker.dispose())
    const client = await connect({ bootstrapServers: broker.bootstrap })
    onTestFinished(() => client.close())
    const configs = { 'remote.storage.enable': 'true', 'local.retention.ms': '1' }
    succeeded(await client.admin.topics.create([{ name: 'clicks', partitions: 1, configs }]))
    const values = Array.from({ length: 40 }, () => randomBytes(500_000))
    await client.produce(
      'clicks',
      values.map((value) => ({ value })),
    )
    const findLocalStart = () =>
      client.admin.partitions.offsetsAt([{ topic: 'clicks', partition: 0 }], 'earliest-local')
    await vi.waitFor(async () => expect(await findLocalStart()).toEqual([values.length]), { timeout: 120_000 })

    for await (const { offset, value } of client.consumer({ topics: ['clicks'], autoOffsetReset: 'earliest' })) {
      expect(values.shift()!.equals(value!), `offset ${offset}`).toBe(true)
      if (values.length === 0) break
    }
  },
  240_000,
)
