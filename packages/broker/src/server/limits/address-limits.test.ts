import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { AddressLimits } from './address-limits.ts'

it('resolves limits for addresses in any notation, and for host names', async () => {
  const world = new World('address limits')
  const limits = new AddressLimits(world.node('broker').platform)
  world.node('peer')
  const byHost = new Map([
    ['10.1', 1],
    ['2001:DB8:0::1', 2],
    ['peer', 3],
    ['nobody', 4],
  ])
  await world.run(() => limits.set(byHost))
  expect([...limits.byAddress]).toEqual([
    ['10.0.0.1', 1],
    ['2001:db8::1', 2],
    ['peer', 3],
  ])
  expect(world.log.lines()).toMatchObject([{ level: 'warn', fields: { host: 'nobody' } }])
})

it('applies the last change, even if an earlier lookup finishes later', async () => {
  const world = new World('address limits')
  const limits = new AddressLimits(world.node('broker').platform)
  await world.run(async () => {
    const slow = limits.set(new Map([['broker', 1]]))
    await limits.set(new Map([['10.0.0.1', 2]]))
    await slow
  })
  expect([...limits.byAddress]).toEqual([['10.0.0.1', 2]])
})
