import { string, topic } from '@ottla/client'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { StreamsBuilder } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

const orders = topic('orders', { key: string(), value: string() })
const customers = topic('customers', { key: string(), value: string() })
const joined = topic('joined', { key: string(), value: string() })

const change = fc.record({
  isOrder: fc.boolean(),
  key: fc.constantFrom('1', '2', '3'),
  value: fc.option(fc.constantFrom('1', '2', '3')),
})

test.each(['joinByForeignKey', 'leftJoinByForeignKey'] as const)(
  '%s produces the same result as joining the final tables',
  async (join) => {
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 25 }), async (changes) => {
        const builder = new StreamsBuilder()
        builder
          .table(orders)
          [join](
            builder.table(customers),
            (order) => order,
            (order, customer) => `${order}:${customer}`,
            { value: string() },
          )
          .toStream()
          .to(joined)
        const driver = new TopologyTestDriver(builder.build(), { cacheMaxBytes: 0 })
        const inputs = { orders: driver.createInputTopic(orders), customers: driver.createInputTopic(customers) }
        const tables = { orders: new Map(), customers: new Map() }
        for (const { isOrder, key, value } of changes) {
          const name = isOrder ? 'orders' : 'customers'
          await inputs[name].pipeInput(key, value)
          if (value === null) tables[name].delete(key)
          else tables[name].set(key, value)
        }
        const expected = [...tables.orders].flatMap(([key, customer]) => {
          const found = tables.customers.get(customer)
          return found === undefined && join === 'joinByForeignKey' ? [] : [[key, `${customer}:${found ?? null}`]]
        })
        const results = driver.createOutputTopic(joined).readKeyValuesToMap()
        const left = [...results].filter(([, value]) => value !== null)
        expect(left.sort()).toEqual(expected.sort())
      }),
      { seed: 11, numRuns: 60 },
    )
  },
)
