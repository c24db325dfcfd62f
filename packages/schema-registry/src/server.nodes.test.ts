import { valueAsString } from '@ottla/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import { schemaTombstone } from './registry/records.ts'
import { register } from './registry/schemas.ts'
import { RegistryState } from './registry/state.ts'
import { SchemaRegistry } from './schema-registry.ts'
import { startTestRegistry } from './testing/test-registry.ts'

const { records, answer } = register(new RegistryState(), 'orders-value', { schema: '"int"' })

it('reads to the end of the topic before it reports an ID as unknown', { tags: 'slow' }, async () => {
  const { client, url, stop } = await startTestRegistry()
  onTestFinished(stop)
  // The other node's record reaches this node only after the request.
  const lookUp = vi.spyOn(client.admin.partitions, 'offsetsAt').mockImplementationOnce(async () => {
    const [written] = await client.produce('_schemas', records)
    return [written!.offset + 1]
  })
  const statusOf = async (id: number) => (await fetch(`${url}/schemas/ids/${id}`)).status
  expect(await statusOf(1)).not.toBe(404)
  await expect.poll(() => Promise.all([1, 2].map(statusOf)), { timeout: 60_000 }).toEqual([200, 404])
  lookUp.mockRejectedValue(new Error('no broker can be reached'))
  expect([await statusOf(1), await statusOf(2)]).toEqual([200, 500])
})

it('saves the highest ID that an earlier leader has deleted, as soon as it is elected', { tags: 'slow' }, async () => {
  const { client, stop } = await startTestRegistry()
  onTestFinished(stop)
  await client.produce('_schemas', [...records, schemaTombstone(answer)])
  const registry = await SchemaRegistry.open({
    client,
    topic: '_schemas',
    keysTopic: 'keys',
    clock: client.clock,
    logger: client.logger!,
  })
  onTestFinished(() => registry.close())
  registry.join({ groupId: 'next', address: { scheme: 'http', host: '127.0.0.1', port: 1 }, isEligible: true })
  for await (const record of client.read({ topic: '_schemas', partition: 0, from: 2 })) {
    if (record.value === null) continue
    expect(valueAsString(record)).toBe('{"lastId":1}')
    break
  }
})
