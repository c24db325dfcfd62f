// @module-tag sim
import { startDiskBroker } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import { expect, it, onTestFinished } from 'vitest'

it('serves metrics and readiness until the client closes', async () => {
  const broker = await startDiskBroker()
  const options = { bootstrapServers: broker.bootstrap, logger: false } as const
  const client = await connect({ ...options, prometheus: { port: 0 } })
  onTestFinished(() => client.close())
  const port = client.prometheusPort!
  const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`)
  try {
    await client.producer().send('orders', [{ value: 'a' }, { value: 'b' }])
    expect(await (await get('/metrics')).text()).toMatch(/^kafka_producer_metrics_record_send_total\{.*\} 2$/m)
    await expect.poll(async () => (await get('/ready')).status, { timeout: 60_000 }).toBe(200)
    expect((await get('/')).status).toBe(404)
    await expect(connect({ ...options, prometheus: { port } })).rejects.toThrow(/^prometheus: .*already in use/)
    await expect(connect({ ...options, prometheus: true as never })).rejects.toThrow('such as { port: 9464')
  } finally {
    await broker.stop()
  }
  expect((await get('/ready')).status).toBe(503)
  await client.close()
  await expect(get('/metrics')).rejects.toThrow()
})
