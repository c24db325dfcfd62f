import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { Audit } from './audit.ts'

it.each([
  ['::ffff:192.0.2.7', '192.0.2.7'],
  ['2001:db8::ffff:7', '2001:db8::ffff:7'],
])('records the caller %s as %s', async (address, shown) => {
  const audit = new Audit(new World(1).node('console').platform)
  await audit.record({ user: 'ann', address, action: 'sign-in' }, {}, async () => undefined)
  expect(audit.entriesOf('ann')).toMatchObject([{ address: shown }])
})
