// @module-tag slow
import { TransientError } from '@ottla/platform'
import { avro } from '@ottla/serdes'
import { expect, test, vi } from 'vitest'
import { SimulatedService } from '../testing/simulated-service.ts'

const healthOf = async (sql: SimulatedService) => (await sql.service.listQueryHealth(sql.service.ownCaller))[0]?.health

test.for([
  ['AVRO', 'JSON'],
  ['JSON', 'AVRO'],
])('a query from %s to %s waits while the registry is away', ([from, to]) =>
  SimulatedService.run(async (sql) => {
    const { registry, client, world } = sql
    // The registry's client caches failures in real time.
    vi.spyOn(registry, 'failureTtlMs').mockReturnValue(0)
    await sql.execute(`CREATE STREAM src (n INT) WITH (KAFKA_TOPIC='src', VALUE_FORMAT='${from}', PARTITIONS=1);
      CREATE STREAM copy WITH (VALUE_FORMAT='${to}') AS SELECT * FROM src;`)
    await world.sleep(5_000)
    expect(await healthOf(sql)).toEqual({ state: 'working' })
    const schema = { type: 'record', name: 'R', fields: [{ name: 'N', type: 'int' }] } as const
    const bytes = await avro<object>({ registry, schema }).serialize({ N: 1 }, { topic: 'other', part: 'value' }, [])
    const calls = (['schemaOf', 'register', 'lookUp', 'latest'] as const).map((name) =>
      vi.spyOn(registry, name).mockRejectedValue(new TransientError('the registry is down')),
    )
    await client.produce('src', [{ value: from === 'AVRO' ? bytes : '{"N":1}' }])
    await world.sleep(20_000)
    expect(await healthOf(sql)).toMatchObject({
      state: 'waiting',
      reason: expect.stringContaining('the registry is down'),
    })
    for (const call of calls) call.mockRestore()
    await world.sleep(10_000)
    expect(await healthOf(sql)).toEqual({ state: 'working' })
  }),
)

test('a query waits while the brokers are away, and stops at a bad record', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute(`CREATE STREAM src (n INT) WITH (KAFKA_TOPIC='src', VALUE_FORMAT='JSON', PARTITIONS=1);
      SET 'ksql.fail.on.deserialization.error'='true'; CREATE STREAM copy AS SELECT * FROM src;`)
    await sql.world.sleep(5_000)
    sql.world.network.isolate('broker')
    expect(await healthOf(sql)).toMatchObject({ state: 'waiting', reason: expect.stringContaining('brokers') })
    sql.world.network.heal()
    await sql.world.sleep(30_000)
    expect(await healthOf(sql)).toEqual({ state: 'working' })
    await sql.client.produce('src', [{ value: '{' }])
    await sql.world.sleep(5_000)
    expect(await healthOf(sql)).toMatchObject({ state: 'stopped', remedy: expect.stringContaining('Fix the cause') })
  }))
